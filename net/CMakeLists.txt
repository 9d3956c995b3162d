atomix_protos(atomix_net_protos wire.proto)
# Clients need only the transport, without the messages of Raft.
atomix_find_sources(sources *.cpp)
list(REMOVE_ITEM sources wire_codec.cpp)
atomix_library(
  atomix_transport
  SOURCES ${sources}
  DEPENDS atomix_base atomix_net_protos absl::strings absl::statusor OpenSSL::SSL
  PRIVATE_DEPENDS atomix::asio)
atomix_library(atomix_net SOURCES wire_codec.cpp DEPENDS atomix_core atomix_transport)
