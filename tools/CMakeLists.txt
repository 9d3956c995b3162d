# In somebody else's project `atomix` may be a target of theirs. The file has that name in any case.
set(program atomix)
if(NOT PROJECT_IS_TOP_LEVEL)
  set(program atomix_program)
endif()
add_subdirectory(cli)
add_subdirectory(sim)
# `atomix` looks for `atomix-sim` in its own directory.
if(NOT CMAKE_RUNTIME_OUTPUT_DIRECTORY)
  set_target_properties(${program} atomix-sim atomix-simulator PROPERTIES RUNTIME_OUTPUT_DIRECTORY "${CMAKE_CURRENT_BINARY_DIR}")
endif()
if(ATOMIX_INSTALL)
  install(TARGETS ${program} atomix-sim RUNTIME DESTINATION "${CMAKE_INSTALL_BINDIR}" COMPONENT server)
  # atomix-sim can do all that this program can, so only its own package has it.
  install(TARGETS atomix-simulator RUNTIME DESTINATION "${CMAKE_INSTALL_BINDIR}" COMPONENT simulator EXCLUDE_FROM_ALL)
endif()

if(ATOMIX_PEERS)
  add_subdirectory(benchmarks/competitors)
endif()
