# The simulator: the same libraries, built with fault points and planted bugs.
# It runs real servers too, of either kind.
atomix_find_sources(simulator_commands *.cpp)
add_executable(atomix-sim ${simulator_commands})
target_link_libraries(
  atomix-sim PRIVATE atomix_serving atomix_cli atomix_server atomix_server_options atomix_simulated_port atomix_etcd atomix_command_line
                     atomix_checker atomix_testing atomix_real atomix_options atomix::asio Threads::Threads)
atomix_compile_as(atomix-sim program)
atomix_fast_allocator(atomix-sim)
