# Finds the libraries of packaging/libraries.txt, and names all that are missing or too old in one error.
set(libraries "${PROJECT_SOURCE_DIR}/packaging/libraries.txt")
file(STRINGS "${libraries}" rows REGEX "^[^#]")
foreach(row IN LISTS rows)
  string(REGEX MATCH "^([^ ]+) +([^ ]+)" matched "${row}")
  string(MAKE_C_IDENTIFIER "${CMAKE_MATCH_1}" name)
  set(least_${name} "${CMAKE_MATCH_2}")
  set(row_${name} "${row}")
endforeach()
set(missing "")

# Notes NAME as missing unless TARGET is there.
macro(atomix_require name target)
  if(NOT TARGET ${target})
    string(APPEND missing "  ${row_${name}}\n")
  endif()
endmacro()

# Finds a package unless the project around this one has brought its library, TARGET, already. Global, because that
# project sees the same targets as after find_package(atomix), such as protobuf::protoc.
# The version is compared here, since many packages refuse a request for any version but their own.
macro(atomix_dependency name target package)
  if(NOT TARGET ${target})
    find_package(${package} ${ARGN} QUIET GLOBAL)
  endif()
  atomix_require(${name} ${target})
  if(TARGET ${target} AND ${package}_VERSION AND ${package}_VERSION VERSION_LESS least_${name})
    string(APPEND missing "  ${row_${name}}\n    found: version ${${package}_VERSION}\n")
  endif()
endmacro()

find_package(Threads REQUIRED GLOBAL)
atomix_dependency(Abseil absl::strings absl CONFIG)
# Debian's Abseil includes <ciso646>, which is empty but for a warning that C++20 removed it. This is its include guard.
set(ATOMIX_ABSEIL_DEFINITIONS _GLIBCXX_CISO646)
add_compile_definitions(${ATOMIX_ABSEIL_DEFINITIONS})
atomix_dependency(Asio atomix::asio AtomixAsio)
# Asio's functions are inline, so the linker would mix ours with those of a program that has another version or other
# settings. Our copy therefore gets its own names.
if(TARGET atomix::asio)
  foreach(name asio asio_detail_posix_thread_function asio_handler_alloc_helpers asio_handler_cont_helpers
               asio_handler_invoke_helpers asio_signal_handler)
    set_property(TARGET atomix::asio APPEND PROPERTY INTERFACE_COMPILE_DEFINITIONS ${name}=atomix_${name})
  endforeach()
endif()
atomix_dependency(ICU ICU::uc ICU COMPONENTS uc)
atomix_dependency(ISA_L atomix::isal AtomixISAL)
atomix_dependency(nlohmann_json nlohmann_json::nlohmann_json nlohmann_json CONFIG)
atomix_dependency(OpenSSL OpenSSL::SSL OpenSSL ${least_OpenSSL})
atomix_dependency(toml__ tomlplusplus::tomlplusplus tomlplusplus CONFIG)

# From version 22 on, Protobuf needs Abseil, and only its own CMake package says so. Debian's has none.
if(NOT TARGET protobuf::libprotobuf)
  find_package(Protobuf CONFIG QUIET GLOBAL)
endif()
set(ATOMIX_PROTOBUF_SEARCH MODULE)
if(Protobuf_CONFIG)
  set(ATOMIX_PROTOBUF_SEARCH CONFIG)
endif()
atomix_dependency(Protobuf protobuf::libprotobuf Protobuf MODULE)
if(TARGET protobuf::libprotobuf)
  atomix_require(Protobuf protobuf::protoc)
endif()

if(TARGET protobuf::libprotobuf AND PROJECT_IS_TOP_LEVEL)
  # For all sources: they share precompiled headers, whose macros must match.
  add_compile_definitions($<TARGET_PROPERTY:protobuf::libprotobuf,INTERFACE_COMPILE_DEFINITIONS>)
endif()

# ATOMIX_CAF is the library that our own targets link.
if(NOT ATOMIX_OWN_CAF)
  set(ATOMIX_CAF atomix::caf)
  atomix_dependency(CAF atomix::caf AtomixCAF)
  if(ATOMIX_CAF_REFUSAL)
    string(APPEND missing "    ${ATOMIX_CAF_REFUSAL}\n")
  endif()
endif()

if(ATOMIX_PROGRAMS)
  atomix_dependency(CLI11 CLI11::CLI11 CLI11 CONFIG)
  find_package(httplib CONFIG QUIET)
  find_package(PkgConfig ${least_pkg_config} QUIET)
  if(PKG_CONFIG_FOUND)
    pkg_check_modules(ATOMIX_HTTP2 QUIET IMPORTED_TARGET libnghttp2>=${least_nghttp2})
    pkg_check_modules(ATOMIX_HTTPLIB QUIET IMPORTED_TARGET cpp-httplib>=${least_cpp_httplib})
    pkg_check_modules(ATOMIX_LLHTTP QUIET IMPORTED_TARGET libllhttp>=${least_llhttp})
  else()
    string(APPEND missing "  ${row_pkg_config}\n")
  endif()
  atomix_require(nghttp2 PkgConfig::ATOMIX_HTTP2)

  set(ATOMIX_HTTP_CLIENT PkgConfig::ATOMIX_HTTPLIB)
  if(TARGET httplib::httplib)
    set(ATOMIX_HTTP_CLIENT httplib::httplib)
  endif()
  atomix_require(cpp_httplib ${ATOMIX_HTTP_CLIENT})

  find_library(ATOMIX_HTTP_PARSER http_parser)
  find_path(ATOMIX_HTTP_PARSER_INCLUDE_DIR http_parser.h)
  mark_as_advanced(ATOMIX_HTTP_PARSER ATOMIX_HTTP_PARSER_INCLUDE_DIR)
  if(TARGET PkgConfig::ATOMIX_LLHTTP)
    add_library(atomix_http_parser INTERFACE IMPORTED)
    target_link_libraries(atomix_http_parser INTERFACE PkgConfig::ATOMIX_LLHTTP)
    target_compile_definitions(atomix_http_parser INTERFACE ATOMIX_HAS_LLHTTP)
    set(parser_flags ${ATOMIX_LLHTTP_LDFLAGS})
  elseif(ATOMIX_HTTP_PARSER AND ATOMIX_HTTP_PARSER_INCLUDE_DIR)
    add_library(atomix_http_parser INTERFACE IMPORTED)
    target_link_libraries(atomix_http_parser INTERFACE "${ATOMIX_HTTP_PARSER}")
    target_include_directories(atomix_http_parser INTERFACE "${ATOMIX_HTTP_PARSER_INCLUDE_DIR}")
    cmake_path(GET ATOMIX_HTTP_PARSER PARENT_PATH parser_folder)
    set(parser_flags "-L${parser_folder}" -lhttp_parser)
  endif()
  atomix_require(llhttp atomix_http_parser)
  # The installed package has no targets for these two libraries.
  set(ATOMIX_HTTP_LINK_FLAGS ${ATOMIX_HTTP2_LDFLAGS} ${parser_flags})
endif()

if(ATOMIX_TESTS)
  atomix_dependency(GoogleTest GTest::gtest GTest CONFIG)
  atomix_dependency(RapidCheck rapidcheck rapidcheck CONFIG)
endif()

if(missing)
  file(STRINGS "${libraries}" titles REGEX "^# library")
  string(REPLACE "# library" "library  " titles "${titles}")
  message(FATAL_ERROR "Atomix needs these libraries, which are missing or have the wrong version:\n  ${titles}\n${missing}"
                      "On Debian, tools/setup installs them. Elsewhere, CMAKE_PREFIX_PATH says where they are. "
                      "ATOMIX_TESTS=OFF and ATOMIX_PROGRAMS=OFF leave out the tests and the programs.")
endif()

if(ATOMIX_OWN_CAF)
  include(AtomixOwnCAF)
endif()
