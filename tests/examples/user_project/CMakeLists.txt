# A project of a user's that could not be more in the way: a target `atomix`, folders named as ours, a FindCAF of its
# own, and every warning an error. It takes atomix from an installed package, or from the git URL ATOMIX_URL.
# It asks for the oldest version, which every later one must satisfy.
cmake_minimum_required(VERSION 4.4)
project(user_project LANGUAGES CXX)
set(CMAKE_CXX_STANDARD 17)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
set(CMAKE_UNITY_BUILD ON)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)  # scanned sources are left out of unity builds
list(APPEND CMAKE_MODULE_PATH "${PROJECT_SOURCE_DIR}/cmake")
include_directories("${PROJECT_SOURCE_DIR}")
add_compile_options(-Wall -Wextra -Wconversion -Wsign-conversion $<$<CXX_COMPILER_ID:GNU>:-Wuseless-cast> -Werror)
enable_testing()
add_custom_target(atomix)

if(ATOMIX_URL)
  include(FetchContent)
  FetchContent_Declare(atomix GIT_REPOSITORY "${ATOMIX_URL}" GIT_TAG "${ATOMIX_COMMIT}" OVERRIDE_FIND_PACKAGE)
endif()
find_package(atomix 0.1 REQUIRED COMPONENTS client server testing)

add_executable(app main.cpp)
target_link_libraries(app PRIVATE atomix::client)

# The same targets, whichever way it came.
foreach(target atomix::client atomix::server atomix::testing absl::strings protobuf::protoc)
  if(NOT TARGET ${target})
    message(FATAL_ERROR "${target} is missing")
  endif()
endforeach()
