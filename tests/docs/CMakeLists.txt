# Documents whose commands are executed.
foreach(page README docs/learn/tutorial docs/operate/operations docs/operate/backups docs/operate/member_kinds)
  cmake_path(GET page FILENAME name)
  string(TOLOWER "${name}" name)
  add_test(NAME docs.${name} COMMAND python3 -B "${CMAKE_CURRENT_SOURCE_DIR}/run_readme.py" "${PROJECT_SOURCE_DIR}/${page}.md"
                                     "$<TARGET_FILE:atomix>")
  set_tests_properties(docs.${name} PROPERTIES LABELS e2e TIMEOUT 120 RESOURCE_LOCK ports_of_the_manual)
endforeach()

# The page of each resource type that has one: docs/use/resources/set.md is the test resources.set.
file(GLOB pages CONFIGURE_DEPENDS "${PROJECT_SOURCE_DIR}/docs/use/resources/*.md")
foreach(page IN LISTS pages)
  cmake_path(GET page STEM type)
  if(NOT type IN_LIST ATOMIX_RESOURCE_TYPES)
    continue()
  endif()
  add_test(NAME resources.${type} COMMAND python3 -B "${CMAKE_CURRENT_SOURCE_DIR}/resource_pages_test.py" "${page}")
  set_tests_properties(resources.${type} PROPERTIES LABELS e2e TIMEOUT 120 ENVIRONMENT "ATOMIX_PROGRAM=$<TARGET_FILE:atomix>")
endforeach()

# The C++ of all documents, as one program that sees only the public headers. With a sanitizer it is checked too.
file(GLOB_RECURSE documents CONFIGURE_DEPENDS "${PROJECT_SOURCE_DIR}/docs/*.md")
add_custom_command(
  OUTPUT examples.stamp
  BYPRODUCTS examples.cpp  # rewritten only if an example has changed
  COMMAND python3 -B "${CMAKE_CURRENT_SOURCE_DIR}/write_examples.py" "${CMAKE_CURRENT_BINARY_DIR}/examples.cpp"
  COMMAND "${CMAKE_COMMAND}" -E touch examples.stamp
  DEPENDS write_examples.py "${PROJECT_SOURCE_DIR}/README.md" "${PROJECT_SOURCE_DIR}/examples/bank_test.cpp" ${documents}
  COMMENT "Collecting the C++ examples of the documents")
add_executable(document_examples example_runner.cpp examples.cpp examples.stamp)
target_include_directories(document_examples PRIVATE "${PROJECT_SOURCE_DIR}")
target_compile_options(document_examples PRIVATE -O0 -Wall -Wextra -Wconversion -Werror)
target_link_libraries(document_examples PRIVATE atomix::client)
add_test(NAME docs.examples COMMAND python3 -B "${CMAKE_CURRENT_SOURCE_DIR}/examples_test.py")
set_tests_properties(
  docs.examples PROPERTIES LABELS e2e TIMEOUT 120
                           ENVIRONMENT "ATOMIX_PROGRAM=$<TARGET_FILE:atomix>;ATOMIX_EXAMPLES=$<TARGET_FILE:document_examples>")

add_test(NAME docs.pages COMMAND python3 -B "${CMAKE_CURRENT_SOURCE_DIR}/pages_test.py")
set_tests_properties(docs.pages PROPERTIES LABELS e2e TIMEOUT 120 ENVIRONMENT "ATOMIX_PROGRAM=$<TARGET_FILE:atomix>")

add_test(NAME docs.promises COMMAND python3 -B "${CMAKE_CURRENT_SOURCE_DIR}/promises_test.py")
set_tests_properties(docs.promises PROPERTIES LABELS style TIMEOUT 120)

add_test(NAME docs.versions COMMAND python3 -B "${CMAKE_CURRENT_SOURCE_DIR}/versions_test.py")
set_tests_properties(docs.versions PROPERTIES LABELS style TIMEOUT 120)
