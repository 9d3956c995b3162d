# The project as users build with it: `installed` as a package, with the examples; `subproject` as a part of theirs;
# `headers`, each alone; `mistakes` in machines, which must not compile.
set(atomix_link_flags "")
if(ATOMIX_SANITIZER)
  set(atomix_link_flags "-fsanitize=${ATOMIX_SANITIZER}")
endif()
foreach(way installed subproject headers mistakes)
  add_test(NAME examples.${way} COMMAND python3 -B "${CMAKE_CURRENT_SOURCE_DIR}/${way}_test.py")
  set_tests_properties(
    examples.${way}
    PROPERTIES LABELS "compiles;e2e" TIMEOUT 1200
               ENVIRONMENT "ATOMIX_BUILD=${PROJECT_BINARY_DIR};ATOMIX_SOURCE=${PROJECT_SOURCE_DIR};ATOMIX_CXX=${CMAKE_CXX_COMPILER};ATOMIX_WORK=${CMAKE_CURRENT_BINARY_DIR}/work;ATOMIX_LINK=${atomix_link_flags}")
endforeach()
