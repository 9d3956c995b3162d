# atomix::testing, for users. Installed, with all that it needs.
atomix_find_sources(sources *.cpp)
set_source_files_properties(system_file.cpp standard_library/real_files.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
atomix_simulation_library(atomix_testing SOURCES ${sources} DEPENDS atomix_real atomix_sim atomix_guest
                          PRIVATE_DEPENDS $<BUILD_INTERFACE:nlohmann_json::nlohmann_json>)
# For standard_library/. The wrap is a library, not an option, so that it reaches every program that links this one.
# The wrapper is always linked: an archive that comes after this one may be the first to call it.
set(wrapped _ZNSt13random_device9_M_getvalEv)
target_link_libraries(atomix_testing PRIVATE absl::symbolize ${CMAKE_DL_LIBS} -Wl,--wrap=${wrapped},--undefined=__wrap_${wrapped})
# A test may define `time` or another of these functions itself, and then its definition counts. Ours cannot be weak:
# they would lose against those of a sanitizer's static runtime.
target_link_libraries(atomix_testing PRIVATE -Wl,--allow-multiple-definition)
