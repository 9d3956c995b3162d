# Tests of resources/: what is common to all types in one program, the types in another.
atomix_find_sources(common *_test.cpp)
list(JOIN ATOMIX_RESOURCE_TYPES "|" types)
set(of_types ${common})
list(FILTER of_types INCLUDE REGEX "^(${types})/")
list(REMOVE_ITEM common ${of_types})
atomix_test(resources_test SOURCES ${common} DEPENDS atomix_resources)
atomix_test(resource_types_test SOURCES ${of_types} DEPENDS atomix_resources)
