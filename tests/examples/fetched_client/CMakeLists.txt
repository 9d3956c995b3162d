# A client that takes Atomix by FetchContent, from the git URL ATOMIX_URL.
cmake_minimum_required(VERSION 4.4)
project(fetched_client LANGUAGES CXX)
option(WITH_OWN_ACTORS "Use the system's CAF too, which needs ATOMIX_OWN_CAF" OFF)

include(FetchContent)
set(ATOMIX_UNITY ON CACHE BOOL "")
FetchContent_Declare(atomix GIT_REPOSITORY "${ATOMIX_URL}" GIT_TAG "${ATOMIX_COMMIT}")
FetchContent_MakeAvailable(atomix)

add_executable(client main.cpp)
target_link_libraries(client PRIVATE atomix::client_only)
if(WITH_OWN_ACTORS)
  target_compile_definitions(client PRIVATE WITH_OWN_ACTORS)
  target_link_libraries(client PRIVATE caf_core)
endif()
