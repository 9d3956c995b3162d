# The commands for any system, and the checker. They link no Raft and no resource type.
atomix_find_sources(of_any_system *.cpp)
atomix_find_sources(of_cluster cluster/*.cpp)
list(REMOVE_ITEM of_any_system ${of_cluster} main.cpp)
add_library(atomix_sim_commands OBJECT ${of_any_system})
target_link_libraries(atomix_sim_commands PUBLIC atomix_command_line atomix_campaigns atomix_options absl::synchronization Threads::Threads)
atomix_compile_as(atomix_sim_commands program)

add_executable(atomix-simulator main.cpp)
target_link_libraries(atomix-simulator PRIVATE atomix_sim_commands)

# The same with our cluster: its libraries, built with fault points and planted bugs.
# It runs real servers too, of either kind.
add_executable(atomix-sim ${of_cluster})
target_link_libraries(
  atomix-sim PRIVATE atomix_sim_commands atomix_calls atomix_cli atomix_server atomix_admin atomix_server_options atomix_simulated_port atomix_etcd
                     atomix_real atomix::asio)

foreach(simulator atomix-simulator atomix-sim)
  atomix_compile_as(${simulator} program)
  atomix_fast_allocator(${simulator})
endforeach()
