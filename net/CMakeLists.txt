atomix_protos(atomix_net_protos wire.proto)
atomix_library(
  atomix_net
  COMMON accepted_stream.cpp address.cpp frame.cpp request_reader.cpp tcp.cpp tcp_connection.cpp tcp_connections.cpp
         tcp_dial.cpp tcp_errors.cpp tcp_listener.cpp tcp_lookup.cpp tcp_silence.cpp tls_credentials.cpp tls_stream.cpp
         unfinished_frames.cpp wire_codec.cpp
  DEPENDS atomix_core atomix_net_protos absl::strings absl::statusor OpenSSL::SSL
  PRIVATE_DEPENDS atomix::asio)
