# Tests of net/.
atomix_test(
  net_test
  SOURCES address_test.cpp backoff_test.cpp batch_reader_test.cpp batch_writer_test.cpp frame_test.cpp
          handshake_turns_test.cpp paced_connection_test.cpp tcp_listener_test.cpp tcp_lookup_test.cpp
          tcp_silence_test.cpp tcp_slow_reader_test.cpp tcp_test.cpp udp_test.cpp unfinished_frames_test.cpp
          wire_codec_test.cpp
  DEPENDS atomix_net atomix::asio)
