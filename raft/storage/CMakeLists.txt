atomix_library(
  atomix_storage
  SOURCES recovery.cpp segmented_log.cpp segmented_log_read.cpp
  COMMON batch_encoder.cpp directory_scan.cpp identity.cpp mapped_bytes.cpp members.cpp origin.cpp posix_file_system.cpp
         record.cpp restored_directory.cpp segment.cpp settle.cpp setup.cpp snapshot_file.cpp snapshot_stream.cpp text_file.cpp
  DEPENDS atomix_core absl::span absl::strings absl::str_format)
