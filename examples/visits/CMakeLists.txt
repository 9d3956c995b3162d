cmake_minimum_required(VERSION 4.4)
project(visits LANGUAGES CXX)
find_package(atomix REQUIRED)
find_package(GTest REQUIRED)
find_package(rapidcheck REQUIRED)

add_library(visits_messages visits.proto)
protobuf_generate(TARGET visits_messages)
target_include_directories(visits_messages PUBLIC "${CMAKE_CURRENT_BINARY_DIR}")  # for visits.pb.h
target_link_libraries(visits_messages PUBLIC protobuf::libprotobuf)

add_executable(visits_server server.cpp)
target_link_libraries(visits_server PRIVATE visits_messages atomix::server)

add_executable(visits_test counter_test.cpp)
target_link_libraries(visits_test PRIVATE visits_messages atomix::testing GTest::gtest_main rapidcheck)
