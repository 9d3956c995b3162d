# Adds two things to what protoc has written, BASE.pb.h and BASE.pb.cc.
file(READ "${BASE}.pb.h" header)

# New versions of protoc call the class of a message Clear `Clear_`. Our sources use the message's name.
if(header MATCHES "\nclass Clear_;")
  string(REPLACE "// @@protoc_insertion_point(namespace_scope)" "using Clear = Clear_;" header "${header}")
  file(WRITE "${BASE}.pb.h" "${header}")
endif()

# Two plugins may each have a copy of our libraries, and share one libprotobuf. That library ends the process if a
# file's descriptors are registered twice. So a later copy uses those of the first one, which is never unloaded.
# Protobuf registers with priority 102.
string(REGEX MATCH "descriptor_table_[A-Za-z0-9_]+" table "${header}")
file(APPEND "${BASE}.pb.cc" "
#include <google/protobuf/descriptor.pb.h>
#include <google/protobuf/descriptor_database.h>

__attribute__((constructor(101))) static void atomix_register_only_once() {
  google::protobuf::DescriptorDatabase* const all = google::protobuf::DescriptorPool::internal_generated_database();
  google::protobuf::FileDescriptorProto found;
  if (all->FindFileByName(::${table}.filename, &found)) ::${table}.is_initialized = true;
}
")
