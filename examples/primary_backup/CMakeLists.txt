cmake_minimum_required(VERSION 4.4)
project(primary_backup LANGUAGES CXX)
find_package(atomix REQUIRED)

add_executable(simulate simulate.cpp)
target_link_libraries(simulate PRIVATE atomix::testing)

add_executable(node node.cpp)
target_link_libraries(node PRIVATE atomix::client)
