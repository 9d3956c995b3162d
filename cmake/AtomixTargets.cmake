# Static libraries and tests. Generated Protobuf code has libraries of its own: it does not follow our warnings.

# All that protoc generates: tools/dev/lint needs the headers before anything else is built.
add_custom_target(atomix_generated_code)

function(atomix_protos name)
  # Generates FOLDER/NAME.pb.h below one include root, as `#include "FOLDER/NAME.pb.h"`.
  set(root "${PROJECT_BINARY_DIR}/generated")
  set(finish "${PROJECT_SOURCE_DIR}/cmake/finish_generated.cmake")
  set(outputs "")
  foreach(proto IN LISTS ARGN)
    cmake_path(RELATIVE_PATH CMAKE_CURRENT_SOURCE_DIR BASE_DIRECTORY "${PROJECT_SOURCE_DIR}"
               OUTPUT_VARIABLE folder)
    cmake_path(REMOVE_EXTENSION proto OUTPUT_VARIABLE stem)
    set(base "${root}/${folder}/${stem}")
    add_custom_command(
      OUTPUT "${base}.pb.cc" "${base}.pb.h"
      COMMAND "${CMAKE_COMMAND}" -E make_directory "${root}"
      COMMAND protobuf::protoc "--cpp_out=${root}" "-I${PROJECT_SOURCE_DIR}" "${folder}/${proto}"
      COMMAND "${CMAKE_COMMAND}" "-DBASE=${base}" -P "${finish}"
      WORKING_DIRECTORY "${PROJECT_SOURCE_DIR}"
      DEPENDS "${CMAKE_CURRENT_SOURCE_DIR}/${proto}" protobuf::protoc "${finish}"
      COMMENT "Generating ${folder}/${stem}.pb.h")
    list(APPEND outputs "${base}.pb.cc")
  endforeach()
  add_library(${name} STATIC ${outputs})
  target_include_directories(${name} SYSTEM PUBLIC $<BUILD_INTERFACE:${root}>)
  target_link_libraries(${name} PUBLIC protobuf::libprotobuf)
  atomix_use_precompiled(${name} library)
  add_dependencies(atomix_generated_code ${name})
  set_property(GLOBAL APPEND PROPERTY ATOMIX_LIBRARIES ${name})
endfunction()

# The library `NAME` of production, and `NAME_sim`: the same sources for the simulator, with fault points, probes
# and planted bugs compiled in. No program links both kinds. Sources that have none of these are compiled once.
function(atomix_library name)
  cmake_parse_arguments(PARSE_ARGV 1 arg "" "" "SOURCES;DEPENDS;PRIVATE_DEPENDS")
  set(common "")
  foreach(source IN LISTS arg_SOURCES)
    file(STRINGS ${source} differs REGEX "instrumentation/(constant|fault_point|limit|planted|probe).hpp|ATOMIX_SIMULATION" LIMIT_COUNT 1)
    if(NOT differs)
      list(APPEND common ${source})
    endif()
  endforeach()
  if(common AND ATOMIX_SHARE_OBJECTS)
    list(REMOVE_ITEM arg_SOURCES ${common})
    add_library(${name}_common OBJECT ${common})
    target_include_directories(${name}_common PRIVATE "${PROJECT_SOURCE_DIR}")
    target_link_libraries(${name}_common PRIVATE ${arg_DEPENDS} atomix_options ${arg_PRIVATE_DEPENDS})
    target_compile_definitions(${name}_common PRIVATE ATOMIX_COMMON)
    target_compile_features(${name}_common PRIVATE cxx_std_23)
    atomix_compile_as(${name}_common ${ATOMIX_LIBRARY_PROFILE})
    list(APPEND arg_SOURCES $<TARGET_OBJECTS:${name}_common>)
  endif()
  atomix_library_variant(${name} real "${arg_SOURCES}" "${arg_DEPENDS}" "${arg_PRIVATE_DEPENDS}")
  set_property(GLOBAL APPEND PROPERTY ATOMIX_LIBRARIES ${name})
  atomix_simulated(depends ${arg_DEPENDS})
  atomix_simulated(private_depends ${arg_PRIVATE_DEPENDS})
  atomix_library_variant(${name}_sim simulated "${arg_SOURCES}" "${depends}" "${private_depends}")
  set_property(GLOBAL APPEND PROPERTY ATOMIX_SIMULATION_LIBRARIES ${name}_sim)
  target_compile_definitions(${name}_sim PUBLIC ATOMIX_SIMULATION)
endfunction()

# The sources that match the patterns, below the current folder.
macro(atomix_find_sources result)
  file(GLOB_RECURSE ${result} CONFIGURE_DEPENDS RELATIVE "${CMAKE_CURRENT_SOURCE_DIR}" ${ARGN})
endmacro()

# A library of the simulator itself: there is no other kind of it. COLD_SOURCES get the profile `cold`.
function(atomix_simulation_library name)
  cmake_parse_arguments(PARSE_ARGV 1 arg "" "" "SOURCES;COLD_SOURCES;DEPENDS;PRIVATE_DEPENDS")
  atomix_simulated(depends ${arg_DEPENDS})
  atomix_simulated(private_depends ${arg_PRIVATE_DEPENDS})
  if(arg_COLD_SOURCES)
    # These objects come first in the archive, so the linker keeps their optimised copies of templates.
    add_library(${name}_hot OBJECT ${arg_SOURCES})
    target_link_libraries(${name}_hot PRIVATE ${depends} atomix_options ${private_depends})
    atomix_compile_as(${name}_hot ${ATOMIX_LIBRARY_PROFILE})
    set(arg_SOURCES $<TARGET_OBJECTS:${name}_hot> ${arg_COLD_SOURCES})
    set(ATOMIX_LIBRARY_PROFILE cold)
  endif()
  atomix_library_variant(${name} simulated "${arg_SOURCES}" "${depends}" "${private_depends}")
  set_property(GLOBAL APPEND PROPERTY ATOMIX_SIMULATION_LIBRARIES ${name})
endfunction()

# Puts in place of each library the one for the simulator, where there is one.
function(atomix_simulated result)
  set(mapped "")
  foreach(library IN LISTS ARGN)
    if(TARGET ${library}_sim)
      list(APPEND mapped ${library}_sim)
    else()
      list(APPEND mapped ${library})
    endif()
  endforeach()
  set(${result} "${mapped}" PARENT_SCOPE)
endfunction()

# Both worlds in one program would be two definitions of everything: CMake refuses, also for users.
function(atomix_library_variant name world sources depends private_depends)
  add_library(${name} STATIC ${sources})
  target_include_directories(${name} PUBLIC $<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}>)
  target_link_libraries(${name} PUBLIC ${depends} PRIVATE $<BUILD_INTERFACE:atomix_options> ${private_depends})
  target_compile_features(${name} PUBLIC cxx_std_23)
  atomix_compile_as(${name} ${ATOMIX_LIBRARY_PROFILE})
  set_target_properties(${name} PROPERTIES INTERFACE_ATOMIX_WORLD ${world} COMPATIBLE_INTERFACE_STRING ATOMIX_WORLD)
endfunction()

# atomix_test(NAME SOURCES... DEPENDS...): one GoogleTest program, found by ctest case by case.
function(atomix_test name)
  cmake_parse_arguments(PARSE_ARGV 1 arg "" "TIMEOUT" "SOURCES;DEPENDS;LABELS")
  if(NOT arg_TIMEOUT)
    set(arg_TIMEOUT 120)
  endif()
  if(ATOMIX_SANITIZER)  # the code runs up to ten times as long
    math(EXPR arg_TIMEOUT "${arg_TIMEOUT} * 4")
  endif()
  add_executable(${name} ${arg_SOURCES})
  target_link_libraries(${name} PRIVATE ${arg_DEPENDS} GTest::gtest_main atomix_options rapidcheck)
  atomix_compile_as(${name} ${ATOMIX_TEST_PROFILE})
  if(sim IN_LIST arg_LABELS)
    atomix_fast_allocator(${name})  # these tests compute
  endif()
  include(GoogleTest)
  gtest_discover_tests(${name} TEST_PREFIX "${name}." DISCOVERY_MODE PRE_TEST
                       PROPERTIES TIMEOUT ${arg_TIMEOUT} LABELS "${arg_LABELS}")
endfunction()
