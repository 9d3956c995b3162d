# What keeps builds short: precompiled headers that targets share, unity builds, and less optimisation of cold code.
# Each target has one of these profiles. Sources still include what they use.
#
#   library, actors     optimised as the build type says
#   program             parses arguments and prints: -O1
#   cold                parts of the simulator that take little of a run: -Og
#   test, actors_test   runs once: -Og, and line numbers only with a sanitizer
set(ATOMIX_HEADERS_library
    <absl/status/statusor.h> <absl/strings/str_cat.h> <absl/strings/str_format.h> <absl/strings/str_join.h>
    <absl/strings/substitute.h> <algorithm>
    <chrono> <condition_variable> <deque> <functional> <google/protobuf/extension_set.h>
    <google/protobuf/generated_message_bases.h> <google/protobuf/message.h> <google/protobuf/wire_format.h> <map> <memory>
    <mutex> <optional> <set> <span> <string> <thread> <unordered_map> <variant> <vector>)
set(ATOMIX_HEADERS_actors ${ATOMIX_HEADERS_library} <caf/all.hpp>)
# Not CLI11: g++ would instantiate its templates in every source, also in those that do not use it.
set(ATOMIX_HEADERS_program ${ATOMIX_HEADERS_library} <filesystem> <fstream> <future>)
set(ATOMIX_HEADERS_cold ${ATOMIX_HEADERS_library})
set(ATOMIX_HEADERS_test ${ATOMIX_HEADERS_library} <filesystem> <fstream> <gtest/gtest.h>)
set(ATOMIX_HEADERS_actors_test ${ATOMIX_HEADERS_test} <caf/all.hpp>)
set(ATOMIX_RELEASE_FLAGS_program -O1)
if(NOT ATOMIX_PROFILE AND NOT ATOMIX_SANITIZER)
  # With -Og, g++ takes the values of std::optional for uninitialised.
  set(ATOMIX_RELEASE_FLAGS_cold -Og $<$<CXX_COMPILER_ID:GNU>:-Wno-maybe-uninitialized>)
endif()
if(NOT ATOMIX_SANITIZER)
  set(ATOMIX_RELEASE_FLAGS_test -Og -g0)
  set(ATOMIX_RELEASE_FLAGS_actors_test -Og -g0)
endif()
# Line numbers take 8 % of the time to compile, and change no instruction. Stack traces keep the names of functions.
if(PROJECT_IS_TOP_LEVEL AND ATOMIX_UNITY AND NOT ATOMIX_SANITIZER)
  add_compile_options($<$<CONFIG:Release>:-g0>)
  add_link_options($<$<CONFIG:Release>:-g0>)  # for link-time optimisation
endif()
# g++ collects its garbage from 128 MB on, and spends a tenth of its time on that. It may use a third of what each
# job has (Ninja runs up to two more jobs than there are cores), and at most 2 GB, before it begins.
if(PROJECT_IS_TOP_LEVEL AND CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  cmake_host_system_information(RESULT megabytes QUERY TOTAL_PHYSICAL_MEMORY)
  cmake_host_system_information(RESULT cores QUERY NUMBER_OF_LOGICAL_CORES)
  math(EXPR kilobytes "${megabytes} / (${cores} + 2) / 3 / 128 * 128 * 1024")
  if(kilobytes GREATER 2097152)
    set(kilobytes 2097152)
  endif()
  if(kilobytes GREATER 131072)
    set(ATOMIX_COLLECTOR_FLAG --param=ggc-min-heapsize=${kilobytes})
    add_compile_options(${ATOMIX_COLLECTOR_FLAG})
  endif()
endif()
# The profiles of `atomix_library` and `atomix_test`; a folder may set others.
set(ATOMIX_LIBRARY_PROFILE library)
set(ATOMIX_TEST_PROFILE test)

function(atomix_compile_as target profile)
  atomix_use_precompiled(${target} ${profile})
  if(ATOMIX_UNITY)
    atomix_compile_together(${target})
  endif()
endfunction()

function(atomix_use_precompiled target profile)
  set(flags "$<$<CONFIG:Release>:${ATOMIX_RELEASE_FLAGS_${profile}}>")
  target_compile_options(${target} PRIVATE "${flags}")
  if(NOT PROJECT_IS_TOP_LEVEL)
    return()
  endif()
  if(profile MATCHES "program|cold" AND CMAKE_BUILD_TYPE STREQUAL "Debug")
    set(profile library)  # has the same flags then
  endif()
  set(headers atomix_headers_${profile})
  target_compile_options(${target} PRIVATE -Wpedantic)  # changes predefined macros, which must match
  if(NOT TARGET ${headers})
    file(CONFIGURE OUTPUT "${PROJECT_BINARY_DIR}/empty.cpp" CONTENT "")
    add_library(${headers} OBJECT EXCLUDE_FROM_ALL "${PROJECT_BINARY_DIR}/empty.cpp")
    target_compile_options(${headers} PRIVATE "${flags}" -Wpedantic)
    # Only their folders: a macro that is defined here would have to be defined in every target.
    foreach(library absl::strings atomix::caf GTest::gtest protobuf::libprotobuf)
      if(TARGET ${library})
        target_include_directories(${headers} SYSTEM PRIVATE $<TARGET_PROPERTY:${library},INTERFACE_INCLUDE_DIRECTORIES>)
      endif()
    endforeach()
    if(profile MATCHES test)
      target_link_libraries(${headers} PRIVATE GTest::gtest)
    endif()
    target_precompile_headers(${headers} PRIVATE ${ATOMIX_HEADERS_${profile}})
  endif()
  if(profile MATCHES test)
    target_link_libraries(${target} PRIVATE GTest::gtest)
  endif()
  target_precompile_headers(${target} REUSE_FROM ${headers})
endfunction()

# Replaces the sources of the target with batches in which no source mentions a name that belongs to another one.
# CMake's own unity build names the sources by their absolute paths, so that two checkouts share nothing in ccache.
# A source with settings of its own stays alone; they must be set by now.
function(atomix_compile_together target)
  get_target_property(sources ${target} SOURCES)
  set(together "")
  foreach(source IN LISTS sources)
    cmake_path(ABSOLUTE_PATH source NORMALIZE OUTPUT_VARIABLE path)
    cmake_path(IS_PREFIX PROJECT_BINARY_DIR "${path}" is_generated)
    atomix_has_own_settings(is_special "${source}")
    if(source MATCHES "\\.cpp$" AND NOT is_generated AND NOT is_special)
      cmake_path(RELATIVE_PATH path BASE_DIRECTORY "${PROJECT_SOURCE_DIR}")
      list(APPEND together "${path}")
      list(REMOVE_ITEM sources "${source}")
    endif()
  endforeach()
  list(LENGTH together count)
  if(count LESS 2)
    return()
  endif()
  execute_process(COMMAND python3 -B tools/dev/source_batches.py ${together} WORKING_DIRECTORY "${PROJECT_SOURCE_DIR}"
                  OUTPUT_VARIABLE batches COMMAND_ERROR_IS_FATAL ANY)
  foreach(path batch IN ZIP_LISTS together batches)
    string(APPEND includes_of_${batch} "#include \"${path}\"\n")
  endforeach()
  list(REMOVE_DUPLICATES batches)
  foreach(batch IN LISTS batches)
    set(unit "${CMAKE_CURRENT_BINARY_DIR}/Unity/${target}_${batch}.cpp")  # tools/dev/lint knows the folder's name
    file(CONFIGURE OUTPUT "${unit}" CONTENT "${includes_of_${batch}}" @ONLY)
    list(PREPEND sources "${unit}")
  endforeach()
  set_target_properties(${target} PROPERTIES SOURCES "${sources}")
  target_include_directories(${target} PRIVATE "${PROJECT_SOURCE_DIR}")
endfunction()

function(atomix_has_own_settings result source)
  set(${result} OFF PARENT_SCOPE)
  foreach(property SKIP_UNITY_BUILD_INCLUSION SKIP_PRECOMPILE_HEADERS COMPILE_DEFINITIONS COMPILE_OPTIONS)
    get_source_file_property(value "${source}" ${property})
    if(value)
      set(${result} ON PARENT_SCOPE)
    endif()
  endforeach()
endfunction()
