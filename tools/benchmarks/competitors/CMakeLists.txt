# The load generator for ZooKeeper, for tools/benchmarks/run peers. That script builds the one for etcd.
find_path(ZOOKEEPER_INCLUDE_DIR zookeeper/zookeeper.h)
find_library(ZOOKEEPER_LIBRARY zookeeper_st)

add_library(peers_load STATIC load.cpp)
target_include_directories(peers_load PUBLIC "${PROJECT_SOURCE_DIR}")
target_link_libraries(peers_load PRIVATE atomix_options CLI11::CLI11 nlohmann_json::nlohmann_json)

if(ZOOKEEPER_INCLUDE_DIR AND ZOOKEEPER_LIBRARY)
  add_executable(zookeeper_load zookeeper_load.cpp)
  target_include_directories(zookeeper_load SYSTEM PRIVATE "${ZOOKEEPER_INCLUDE_DIR}")
  target_link_libraries(zookeeper_load PRIVATE peers_load "${ZOOKEEPER_LIBRARY}" atomix_options)
else()
  message(STATUS "No load generator for ZooKeeper: install libzookeeper-st-dev")
endif()
