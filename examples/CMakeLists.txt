# A project of its own, as a user's would be: needs an installed atomix (cmake --install).
cmake_minimum_required(VERSION 4.4)
project(atomix_examples LANGUAGES CXX)
set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)
if(NOT CMAKE_BUILD_TYPE)
  set(CMAKE_BUILD_TYPE Release)
endif()

find_package(atomix REQUIRED)

foreach(example embedded_replica leader_election)
  add_executable(${example} ${example}.cpp)
  target_link_libraries(${example} PRIVATE atomix::server)
endforeach()

foreach(example distributed_group distributed_lock distributed_map distributed_value task_consumer
        task_producer)
  add_executable(${example} ${example}.cpp)
  target_link_libraries(${example} PRIVATE atomix::client)
endforeach()

# The program brings its own Asio, such as Debian's libasio-dev.
find_path(ASIO_INCLUDE_DIR asio.hpp)
if(ASIO_INCLUDE_DIR)
  add_executable(sharded_service sharded_service.cpp)
  target_include_directories(sharded_service SYSTEM PRIVATE "${ASIO_INCLUDE_DIR}")
  target_compile_definitions(sharded_service PRIVATE ASIO_HAS_CO_AWAIT ASIO_HAS_STD_COROUTINE)  # for Clang
  target_link_libraries(sharded_service PRIVATE atomix::client)
endif()

# A resource of one's own: its operations are Protobuf messages.
add_executable(bank bank.cpp bank.proto)
protobuf_generate(TARGET bank)
target_include_directories(bank PRIVATE "${CMAKE_CURRENT_BINARY_DIR}")
target_link_libraries(bank PRIVATE atomix::server)

# Its test in the simulated world. What both use is compiled for each: no program has both worlds.
find_package(GTest REQUIRED)
find_package(rapidcheck REQUIRED)
add_executable(bank_test bank_test.cpp bank.proto)
protobuf_generate(TARGET bank_test)
target_include_directories(bank_test PRIVATE "${CMAKE_CURRENT_BINARY_DIR}")  # for bank.pb.h
target_link_libraries(bank_test PRIVATE atomix::testing GTest::gtest_main rapidcheck)
