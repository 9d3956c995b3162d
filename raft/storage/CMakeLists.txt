# Clients check the backups that they save.
atomix_library(atomix_backup_check SOURCES snapshot_stream.cpp DEPENDS atomix_base absl::strings)
atomix_find_sources(sources *.cpp)
list(REMOVE_ITEM sources snapshot_stream.cpp)
atomix_library(atomix_storage SOURCES ${sources} DEPENDS atomix_backup_check atomix_core absl::span absl::str_format)
