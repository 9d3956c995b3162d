cmake_minimum_required(VERSION 4.4)
project(semaphore LANGUAGES CXX)
find_package(atomix REQUIRED)
find_package(GTest REQUIRED)
find_package(rapidcheck REQUIRED)

add_library(messages semaphore.proto)
protobuf_generate(TARGET messages)
target_include_directories(messages PUBLIC "${CMAKE_CURRENT_BINARY_DIR}")  # for semaphore.pb.h
target_link_libraries(messages PUBLIC protobuf::libprotobuf)

add_executable(semaphore_app main.cpp)  # a file "semaphore" would hide the header <semaphore>
target_link_libraries(semaphore_app PRIVATE messages atomix::server)

add_executable(semaphore_test semaphore_test.cpp)
target_link_libraries(semaphore_test PRIVATE messages atomix::testing GTest::gtest_main rapidcheck)
