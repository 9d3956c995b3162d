# Scripts with known outcomes, on simulated servers: see docs/internals/drills.md.
atomix_find_sources(sources *_test.cpp)
atomix_test(drills_test SOURCES drill.cpp ${sources} DEPENDS atomix_service LABELS sim)
