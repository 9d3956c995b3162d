atomix_protos(atomix_net_protos wire.proto)
# The general simulator needs only these.
atomix_library(atomix_frames SOURCES address.cpp frame.cpp DEPENDS atomix_base absl::strings absl::statusor protobuf::libprotobuf)
# Clients need only the transport, without the messages of Raft.
atomix_find_sources(sources *.cpp)
list(REMOVE_ITEM sources address.cpp frame.cpp wire_codec.cpp)
atomix_library(
  atomix_transport
  SOURCES ${sources}
  DEPENDS atomix_frames atomix_net_protos absl::strings absl::statusor OpenSSL::SSL
  PRIVATE_DEPENDS atomix::asio)
atomix_library(atomix_net SOURCES wire_codec.cpp DEPENDS atomix_core atomix_transport)
