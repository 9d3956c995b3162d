if(NOT TARGET atomix)
  add_executable(atomix ALIAS atomix_program)  # its name as a part of another project
endif()

file(CONFIGURE OUTPUT source_directory.txt CONTENT "@PROJECT_SOURCE_DIR@\n" @ONLY)  # for project_paths.hpp

add_subdirectory(raft)
add_subdirectory(net)
add_subdirectory(resources)
add_subdirectory(actors)
add_subdirectory(server)
add_subdirectory(sim)
add_subdirectory(style)
add_subdirectory(tools)
add_subdirectory(dev)
add_subdirectory(benchmarks)
add_subdirectory(examples)
add_subdirectory(fuzz)
add_subdirectory(docs)
add_subdirectory(packaging)
