# Two plugins that each have a client, and a program that knows nothing of Atomix and loads them.
cmake_minimum_required(VERSION 4.4)
project(plugin LANGUAGES CXX)
find_package(atomix REQUIRED)

add_library(plugin_code OBJECT plugin.cpp)
set_target_properties(plugin_code PROPERTIES POSITION_INDEPENDENT_CODE ON)
target_link_libraries(plugin_code PRIVATE atomix::client_only)
foreach(name first second)
  add_library(${name} MODULE)
  target_link_libraries(${name} PRIVATE plugin_code atomix::client_only)
endforeach()

add_executable(host host.cpp)
target_compile_features(host PRIVATE cxx_std_23)
target_link_libraries(host PRIVATE ${CMAKE_DL_LIBS})
