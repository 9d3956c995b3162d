# atomix::testing, for users. Installed, with all that it needs.
# Campaigns and searches of any system, and systems that have only nodes. They need neither Raft nor a resource type.
atomix_find_sources(sources *.cpp)
atomix_find_sources(of_cluster cluster/*.cpp)
list(APPEND of_cluster generated_operations.cpp)
list(REMOVE_ITEM sources ${of_cluster})
set_source_files_properties(standard_library/real_files.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
atomix_simulation_library(atomix_campaigns SOURCES ${sources} DEPENDS atomix_run atomix_guest
                          PRIVATE_DEPENDS $<BUILD_INTERFACE:nlohmann_json::nlohmann_json>)
# For standard_library/. The wrap is a library, not an option, so that it reaches every program that links this one.
# The wrapper is always linked: an archive that comes after this one may be the first to call it.
set(wrapped _ZNSt13random_device9_M_getvalEv)
target_link_libraries(atomix_campaigns PRIVATE absl::symbolize ${CMAKE_DL_LIBS} -Wl,--wrap=${wrapped},--undefined=__wrap_${wrapped})
# A test may define `time` or another of these functions itself, and then its definition counts. Ours cannot be weak:
# they would lose against those of a sanitizer's static runtime.
target_link_libraries(atomix_campaigns PRIVATE -Wl,--allow-multiple-definition)

# The entry points of tests, whose experiments may have our cluster.
atomix_simulation_library(atomix_testing SOURCES ${of_cluster} DEPENDS atomix_campaigns atomix_real)
