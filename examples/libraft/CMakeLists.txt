cmake_minimum_required(VERSION 4.4)
project(libraft_example LANGUAGES CXX)
find_package(atomix REQUIRED COMPONENTS testing)
find_package(GTest REQUIRED)
find_package(PkgConfig REQUIRED)
pkg_check_modules(libraft REQUIRED IMPORTED_TARGET raft=0.15.0)

add_executable(libraft_test adapter.cpp convert.cpp describe.cpp libraft_test.cpp records.cpp server.cpp
                            storage.cpp user.cpp wire.proto)
protobuf_generate(TARGET libraft_test)
target_include_directories(libraft_test PRIVATE "${CMAKE_CURRENT_BINARY_DIR}")  # for wire.pb.h
target_link_libraries(libraft_test PRIVATE atomix::testing PkgConfig::libraft GTest::gtest_main)
