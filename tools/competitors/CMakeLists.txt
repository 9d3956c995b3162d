# Load generators for etcd and ZooKeeper, for tools/compare_peers. What lacks its library is left out.
find_package(PkgConfig REQUIRED)
pkg_check_modules(GRPC IMPORTED_TARGET grpc++)
find_program(GRPC_CPP_PLUGIN grpc_cpp_plugin)
find_path(ZOOKEEPER_INCLUDE_DIR zookeeper/zookeeper.h)
find_library(ZOOKEEPER_LIBRARY zookeeper_st)

add_library(peers_load STATIC load.cpp)
# g++ 12 sees a null pointer in CLI11 that is not there.
set_source_files_properties(load.cpp PROPERTIES COMPILE_OPTIONS -Wno-null-dereference)
target_include_directories(peers_load PUBLIC "${PROJECT_SOURCE_DIR}")
target_link_libraries(peers_load PRIVATE atomix_options CLI11::CLI11 nlohmann_json::nlohmann_json)

if(GRPC_FOUND AND GRPC_CPP_PLUGIN)
  set(stem "${CMAKE_CURRENT_BINARY_DIR}/etcd_kv")
  add_custom_command(
    OUTPUT "${stem}.pb.cc" "${stem}.pb.h" "${stem}.grpc.pb.cc" "${stem}.grpc.pb.h"
    COMMAND protobuf::protoc "--cpp_out=${CMAKE_CURRENT_BINARY_DIR}" "--grpc_out=${CMAKE_CURRENT_BINARY_DIR}"
            "--plugin=protoc-gen-grpc=${GRPC_CPP_PLUGIN}" "-I${CMAKE_CURRENT_SOURCE_DIR}" etcd_kv.proto
    DEPENDS etcd_kv.proto protobuf::protoc)
  add_library(peers_etcd_kv STATIC "${stem}.pb.cc" "${stem}.grpc.pb.cc")
  target_include_directories(peers_etcd_kv SYSTEM PUBLIC "${CMAKE_CURRENT_BINARY_DIR}")
  target_link_libraries(peers_etcd_kv PUBLIC PkgConfig::GRPC protobuf::libprotobuf)
  add_executable(etcd_load etcd_load.cpp)
  target_link_libraries(etcd_load PRIVATE peers_load peers_etcd_kv atomix_options)
else()
  message(STATUS "No load generator for etcd: install libgrpc++-dev and protobuf-compiler-grpc")
endif()

if(ZOOKEEPER_INCLUDE_DIR AND ZOOKEEPER_LIBRARY)
  add_executable(zookeeper_load zookeeper_load.cpp)
  target_include_directories(zookeeper_load SYSTEM PRIVATE "${ZOOKEEPER_INCLUDE_DIR}")
  target_link_libraries(zookeeper_load PRIVATE peers_load "${ZOOKEEPER_LIBRARY}" atomix_options)
else()
  message(STATUS "No load generator for ZooKeeper: install libzookeeper-st-dev")
endif()
