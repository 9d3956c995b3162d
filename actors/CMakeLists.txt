set(ATOMIX_LIBRARY_PROFILE actors)
# All that a client needs. It has no code of servers, of storage or of Raft.
atomix_find_sources(of_client admin/*.cpp base/*.cpp runtime/*.cpp session/*.cpp)
list(APPEND of_client client.cpp client_options.cpp)
# Only a program that saves backups gets the code that checks them.
set_source_files_properties(admin/snapshot_download.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
atomix_library(
  atomix_client
  SOURCES ${of_client}
  DEPENDS atomix_handles atomix_transport atomix_backup_check ${ATOMIX_CAF}
  PRIVATE_DEPENDS absl::time atomix::asio)

# Calls and their values, for programs and for the checker of histories.
atomix_find_sources(of_history history/*.cpp)
atomix_library(atomix_history SOURCES ${of_history} DEPENDS atomix_futures)

# The context of users' programs, without what starts them for real.
atomix_find_sources(of_programs program/*.cpp)
set(of_real_programs program/stop_signal_set.cpp run.cpp run_as_node.cpp)
list(REMOVE_ITEM of_programs ${of_real_programs})
atomix_library(atomix_programs SOURCES ${of_programs} DEPENDS atomix_frames atomix_history ${ATOMIX_CAF})

# The same for both worlds. toml++ is compiled in, so that users need no further package.
atomix_find_sources(of_config config/*.cpp)
add_library(atomix_config STATIC ${of_config})
target_include_directories(atomix_config PRIVATE "${PROJECT_SOURCE_DIR}")
target_link_libraries(atomix_config PUBLIC atomix_text absl::statusor absl::strings PRIVATE $<BUILD_INTERFACE:atomix_options>)
target_compile_features(atomix_config PUBLIC cxx_std_23)
atomix_compile_as(atomix_config library)
set_property(GLOBAL APPEND PROPERTY ATOMIX_LIBRARIES atomix_config)

atomix_find_sources(of_server *.cpp)
list(REMOVE_ITEM of_server ${of_client} ${of_history} ${of_programs} ${of_real_programs} ${of_config} run_with_replica.cpp)
list(FILTER of_server EXCLUDE REGEX "^launch/")
atomix_library(
  atomix_actors
  SOURCES ${of_server}
  DEPENDS atomix_client atomix_config atomix_core atomix_storage atomix_net atomix_resources
  PRIVATE_DEPENDS absl::time atomix::asio)

# Users' programs. Only one that embeds a replica gets the code of the server.
atomix_library(atomix_context SOURCES ${of_real_programs} DEPENDS atomix_programs atomix_client atomix_files PRIVATE_DEPENDS atomix::asio)
atomix_library(atomix_embedding SOURCES run_with_replica.cpp DEPENDS atomix_context atomix_actors)

set(ATOMIX_LIBRARY_PROFILE library)
add_subdirectory(launch)
