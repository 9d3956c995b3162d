set(ATOMIX_LIBRARY_PROFILE actors)
# All that a client needs. It has no code of servers, of storage or of Raft.
atomix_find_sources(of_client base/*.cpp runtime/*.cpp session/*.cpp)
list(APPEND of_client client.cpp client_administration.cpp client_snapshots.cpp)
atomix_library(
  atomix_client
  SOURCES ${of_client}
  DEPENDS atomix_handles atomix_transport atomix_backup_check atomix::caf
  PRIVATE_DEPENDS absl::time atomix::asio)
# Only a program that saves backups gets the code that checks them.
set_source_files_properties(client_snapshots.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)

atomix_find_sources(of_server *.cpp)
list(REMOVE_ITEM of_server ${of_client})
atomix_library(
  atomix_actors
  SOURCES ${of_server}
  DEPENDS atomix_client atomix_core atomix_storage atomix_net atomix_resources
  PRIVATE_DEPENDS absl::time atomix::asio)
