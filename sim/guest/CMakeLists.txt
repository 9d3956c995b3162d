# Unmodified programs as nodes. Other builds than those for x86-64 get a library that says so.
find_path(ATOMIX_ZYDIS_HEADERS Zydis/Zydis.h)
find_path(ATOMIX_DW_HEADERS elfutils/libdwfl.h)
find_path(ATOMIX_ARCHIVE_HEADERS archive_entry.h)
find_library(ATOMIX_ZYDIS Zydis)
mark_as_advanced(ATOMIX_ZYDIS_HEADERS ATOMIX_DW_HEADERS ATOMIX_ARCHIVE_HEADERS ATOMIX_ZYDIS)
set(has_guests OFF)
if(CMAKE_SYSTEM_PROCESSOR STREQUAL "x86_64" AND ATOMIX_ZYDIS_HEADERS AND ATOMIX_DW_HEADERS AND ATOMIX_ARCHIVE_HEADERS AND ATOMIX_ZYDIS)
  # These libraries are loaded when a guest needs them, so programs do not depend on them.
  file(REAL_PATH "${ATOMIX_ZYDIS}" zydis)
  string(REGEX MATCH "libZydis\\.so\\.4\\.[0-9]+" zydis "${zydis}")
  if(zydis)
    set(has_guests ON)
    string(REPLACE "libZydis.so." "libzydis" package "${zydis}")
    set(ATOMIX_ZYDIS_PACKAGE ${package} CACHE INTERNAL "")
  endif()
endif()
set(ATOMIX_HAS_GUESTS ${has_guests} CACHE INTERNAL "")

atomix_find_sources(sources *.cpp)
if(has_guests)
  list(FILTER sources EXCLUDE REGEX "^(tracing/vdso/|kernel/sdk/|roles/unsupported)")
else()
  message(STATUS "The simulator gets no guests: they need x86-64, Zydis 4, libdw and libarchive")
  list(FILTER sources INCLUDE REGEX "^(base/command_words|base/root_path|ip/address.cpp|settings/|workloads/|roles/unsupported)")
endif()
# resolv.h has macros with common names, such as the `p_type` of elf.h.
set_source_files_properties(ip/name_server.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
atomix_simulation_library(atomix_guest SOURCES ${sources} DEPENDS atomix_world atomix_record
                          PRIVATE_DEPENDS atomix_config ${CMAKE_DL_LIBS} OpenSSL::SSL $<BUILD_INTERFACE:nlohmann_json::nlohmann_json>)
if(NOT has_guests)
  return()
endif()

# Generated lists: the bytes of the code that runs in guests, and the names of all system calls.
set(generated guest_vdso.inc guest_sdk_library.inc guest_stop_faults.inc guest_call_names.inc)
list(TRANSFORM generated PREPEND "${CMAKE_CURRENT_BINARY_DIR}/")
add_custom_command(
  OUTPUT ${generated}
  COMMAND "${CMAKE_COMMAND}" "-DCOMPILER=${CMAKE_CXX_COMPILER}" "-DROOT=${PROJECT_SOURCE_DIR}" -P "${CMAKE_CURRENT_SOURCE_DIR}/generate.cmake"
  DEPENDS generate.cmake tracing/vdso/vdso.cpp tracing/vdso/vdso.ld tracing/clock_page.hpp tracing/edge_map.hpp
          kernel/sdk/library.cpp kernel/sdk/stop_faults.cpp kernel/sdk/requests.hpp
  VERBATIM)
add_custom_target(atomix_guest_lists DEPENDS ${generated})
add_dependencies(atomix_guest atomix_guest_lists)
add_dependencies(atomix_generated_code atomix_guest_lists)
target_include_directories(atomix_guest SYSTEM PRIVATE "${CMAKE_CURRENT_BINARY_DIR}" "${ATOMIX_ZYDIS_HEADERS}" "${ATOMIX_DW_HEADERS}"
                                                       "${ATOMIX_ARCHIVE_HEADERS}")
file(CONFIGURE OUTPUT guest_libraries.inc CONTENT "constexpr const char* zydis_library = \"@zydis@\";\n" @ONLY)
