# In somebody else's project `atomix` may be a target of theirs. The file has that name in any case.
set(program atomix)
if(NOT PROJECT_IS_TOP_LEVEL)
  set(program atomix_program)
endif()
add_subdirectory(cli)
add_subdirectory(sim)
# `atomix` looks for `atomix-sim` in its own directory.
if(NOT CMAKE_RUNTIME_OUTPUT_DIRECTORY)
  set_target_properties(${program} atomix-sim PROPERTIES RUNTIME_OUTPUT_DIRECTORY "${CMAKE_CURRENT_BINARY_DIR}")
endif()
if(ATOMIX_INSTALL)
  install(TARGETS ${program} atomix-sim RUNTIME DESTINATION "${CMAKE_INSTALL_BINDIR}" COMPONENT server)
endif()

if(ATOMIX_PEERS)
  add_subdirectory(benchmarks/competitors)
endif()
