# The shipped server and client library as guests: system.toml, and control.toml with --no-sync.
add_executable(guest_client client.cpp)
target_link_libraries(guest_client PRIVATE atomix::client nlohmann_json::nlohmann_json atomix_options)
atomix_compile_as(guest_client test)

if(ATOMIX_SANITIZER MATCHES address)  # its search for leaks cannot run in a traced process
  set(environment [[environment = {ASAN_OPTIONS = "detect_leaks=0"}]])
endif()
file(READ system.toml.in template)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS system.toml.in)
foreach(name system control)
  string(CONFIGURE "${template}" text @ONLY)
  file(GENERATE OUTPUT ${name}.toml CONTENT "${text}")
  set(flags --no-sync)
endforeach()
