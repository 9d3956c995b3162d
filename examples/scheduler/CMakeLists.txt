cmake_minimum_required(VERSION 4.4)
project(scheduler LANGUAGES CXX)
find_package(atomix REQUIRED COMPONENTS caf server testing)
find_package(GTest REQUIRED)

add_executable(scheduler main.cpp scheduler.cpp)
target_link_libraries(scheduler PRIVATE atomix::server atomix::caf)

add_executable(scheduler_test scheduler_test.cpp scheduler.cpp)
target_link_libraries(scheduler_test PRIVATE atomix::testing atomix::caf GTest::gtest_main)
