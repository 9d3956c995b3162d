atomix_find_sources(sources *.cpp)
atomix_library(atomix_core SOURCES ${sources} DEPENDS atomix_base absl::strings absl::function_ref)
