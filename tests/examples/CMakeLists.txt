# How the tests of this folder start the compiler.
list(JOIN ATOMIX_FAST_MEMORY " " fast_memory)
configure_file(fast_compile.in "${PROJECT_BINARY_DIR}/fast_compile" @ONLY FILE_PERMISSIONS OWNER_READ OWNER_WRITE OWNER_EXECUTE)

# The project as users build with it: `installed` as a package, with the examples; `subproject` as a part of theirs;
# `headers`, each alone; `mistakes` in machines, which must not compile.
foreach(way installed subproject headers mistakes)
  add_test(NAME examples.${way} COMMAND python3 -B "${CMAKE_CURRENT_SOURCE_DIR}/${way}_test.py")
endforeach()
# Three examples that are projects of their own take minutes. So does a client that is built from nothing.
add_test(NAME examples.projects CONFIGURATIONS Full
         COMMAND python3 -B "${CMAKE_CURRENT_SOURCE_DIR}/installed_test.py" Scheduler Semaphore Libraft LibraftCampaign)
add_test(NAME examples.fetched_client CONFIGURATIONS Full
         COMMAND python3 -B "${CMAKE_CURRENT_SOURCE_DIR}/subproject_test.py" FetchedClient)

list(JOIN ATOMIX_SANITIZER_FLAGS " " atomix_link_flags)
set_tests_properties(
  examples.installed examples.subproject examples.headers examples.mistakes examples.projects examples.fetched_client
  PROPERTIES LABELS "compiles;e2e" TIMEOUT 1200
             ENVIRONMENT "ATOMIX_BUILD=${PROJECT_BINARY_DIR};ATOMIX_SOURCE=${PROJECT_SOURCE_DIR};ATOMIX_CXX=${CMAKE_CXX_COMPILER};ATOMIX_WORK=${CMAKE_CURRENT_BINARY_DIR}/work;ATOMIX_LINK=${atomix_link_flags}")
set_tests_properties(examples.installed examples.projects PROPERTIES RESOURCE_LOCK installed_package)
set_tests_properties(examples.subproject examples.fetched_client PROPERTIES RESOURCE_LOCK fetched_sources)
set_tests_properties(examples.projects examples.fetched_client PROPERTIES LABELS "compiles;e2e;examples")
set_tests_properties(examples.installed PROPERTIES COST 200)  # it starts first, or it would end long after all others
# These only read headers, and so can run before the build.
set_tests_properties(examples.headers examples.mistakes PROPERTIES LABELS style)

# The sources of the projects in this folder, so that tools/dev/lint finds them. Those projects build them.
add_library(example_project_sources OBJECT EXCLUDE_FROM_ALL fetched_client/main.cpp no_experiment.cpp plugin/host.cpp plugin/plugin.cpp)
target_include_directories(example_project_sources PRIVATE "${PROJECT_BINARY_DIR}/umbrellas")
target_link_libraries(example_project_sources PRIVATE atomix_context atomix_options)
