# These libraries are compiled once for both worlds, so they do not name the libraries of a world:
# a program lists atomix_actors or atomix_actors_sim after them.

# The HTTP server.
atomix_find_sources(of_http http/*.cpp)
add_library(atomix_http STATIC ${of_http})
target_include_directories(atomix_http PUBLIC $<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}>)
target_compile_definitions(atomix_http PRIVATE ATOMIX_COMMON)
target_link_libraries(
  atomix_http PUBLIC absl::statusor absl::strings
  PRIVATE $<BUILD_INTERFACE:atomix_options> atomix_net_protos absl::inlined_vector absl::str_format atomix::asio OpenSSL::SSL
          $<BUILD_INTERFACE:PkgConfig::ATOMIX_HTTP2> $<BUILD_INTERFACE:atomix_http_parser> ${ATOMIX_HTTP_LINK_FLAGS})
include(CheckCXXSymbolExists)
set(CMAKE_REQUIRED_LIBRARIES PkgConfig::ATOMIX_HTTP2)
check_cxx_symbol_exists(nghttp2_option_set_stream_reset_rate_limit nghttp2/nghttp2.h ATOMIX_HAS_RESET_LIMIT)
unset(CMAKE_REQUIRED_LIBRARIES)
if(ATOMIX_HAS_RESET_LIMIT)
  target_compile_definitions(atomix_http PRIVATE ATOMIX_HAS_RESET_LIMIT)
endif()
# Tests link the protocols without sockets.
set_source_files_properties(http/connection.cpp http/listener.cpp http/threaded_port.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
atomix_compile_as(atomix_http library)

# etcd's API.
atomix_protos(atomix_etcd_protos etcd/etcd.proto)
target_link_libraries(atomix_etcd_protos PUBLIC atomix_resources_protos)
atomix_find_sources(of_etcd etcd/*.cpp)
add_library(atomix_etcd STATIC ${of_etcd})
target_include_directories(atomix_etcd PUBLIC $<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}>)
target_compile_definitions(atomix_etcd PRIVATE ATOMIX_COMMON)
target_link_libraries(
  atomix_etcd PUBLIC atomix_etcd_protos atomix_net_protos atomix_http absl::inlined_vector absl::statusor absl::str_format
  PRIVATE $<BUILD_INTERFACE:atomix_options> atomix::asio ${ATOMIX_CAF} $<BUILD_INTERFACE:nlohmann_json::nlohmann_json> OpenSSL::SSL)
# Tests link the logic without the port.
set_source_files_properties(etcd/port.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
atomix_compile_as(atomix_etcd library)

# The options, which are fuzzed without a server.
set(of_options server_config.cpp shared_options.cpp)
add_library(atomix_server_options STATIC ${of_options})
target_compile_definitions(atomix_server_options PRIVATE ATOMIX_COMMON)
target_link_libraries(atomix_server_options PUBLIC atomix_command_line PRIVATE $<BUILD_INTERFACE:atomix_options>)
atomix_compile_as(atomix_server_options program)

# The admin port, which embedded replicas have too.
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS admin/page.html)
file(READ admin/page.html admin_page)
configure_file(admin/page.hpp.in "${PROJECT_BINARY_DIR}/generated/server/admin/page.hpp" @ONLY)
atomix_find_sources(of_admin admin/*.cpp)
add_library(atomix_admin STATIC ${of_admin})
target_include_directories(atomix_admin SYSTEM PRIVATE "${PROJECT_BINARY_DIR}/generated")
target_compile_definitions(atomix_admin PRIVATE ATOMIX_COMMON)
target_link_libraries(atomix_admin PUBLIC atomix_command_line atomix_http atomix_net_protos
                      PRIVATE $<BUILD_INTERFACE:atomix_options> atomix::asio OpenSSL::SSL)
atomix_compile_as(atomix_admin program)

# The run loop.
atomix_find_sources(of_server *.cpp)
list(REMOVE_ITEM of_server ${of_admin} ${of_http} ${of_etcd} ${of_options} server_main.cpp)
add_library(atomix_server STATIC ${of_server})
target_compile_definitions(atomix_server PRIVATE ATOMIX_COMMON)
target_link_libraries(atomix_server PUBLIC atomix_server_options atomix_admin atomix_etcd
                      PRIVATE $<BUILD_INTERFACE:atomix_options> atomix::asio OpenSSL::SSL)
atomix_compile_as(atomix_server program)

# The part of atomix::server that lists all of these in the real world.
add_library(atomix_server_main STATIC server_main.cpp)
target_compile_definitions(atomix_server_main PRIVATE ATOMIX_COMMON)
target_link_libraries(atomix_server_main PRIVATE atomix_server atomix_admin atomix_actors $<BUILD_INTERFACE:atomix_options>)
atomix_compile_as(atomix_server_main program)
set_property(GLOBAL APPEND PROPERTY ATOMIX_LIBRARIES atomix_http atomix_etcd atomix_server_options atomix_admin atomix_server atomix_server_main)
