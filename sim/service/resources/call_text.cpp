// SPDX-License-Identifier: Apache-2.0
#include "sim/service/resources/call_text.hpp"

#include "resources/handle/consistency.hpp"

#include "raft/base/check.hpp"
#include "raft/base/crc32c.hpp"

#include <google/protobuf/reflection.h>

namespace atomix::sim {
namespace {

using google::protobuf::FieldDescriptor;

std::string text_of_repeated(const google::protobuf::Message& m, const FieldDescriptor* field) {
  const google::protobuf::Reflection& fields = *m.GetReflection();
  const bool has_messages = field->cpp_type() == FieldDescriptor::CPPTYPE_MESSAGE;
  if (field->cpp_type() == FieldDescriptor::CPPTYPE_INT64)
    return as_text(fields.GetRepeatedFieldRef<std::int64_t>(m, field));
  std::string text;
  std::string scratch;
  for (int i = 0; i < fields.FieldSize(m, field); ++i) {
    absl::StrAppend(
        &text,
        i == 0 ? "" : " ",
        has_messages ? text_of_message(fields.GetRepeatedMessage(m, field, i))
                     : text_of_bytes(fields.GetRepeatedStringReference(m, field, i, &scratch)));
  }
  return absl::StrCat("[", text, "]");
}

std::string text_of_field(const google::protobuf::Message& m, const FieldDescriptor* field) {
  const google::protobuf::Reflection& fields = *m.GetReflection();
  if (field->is_repeated()) return text_of_repeated(m, field);
  if (field->has_presence() && !fields.HasField(m, field)) return "nil";
  std::string scratch;
  switch (field->cpp_type()) {
    case FieldDescriptor::CPPTYPE_MESSAGE:
      return text_of_message(fields.GetMessage(m, field));
    case FieldDescriptor::CPPTYPE_STRING:
      return text_of_bytes(fields.GetStringReference(m, field, &scratch));
    case FieldDescriptor::CPPTYPE_BOOL:
      return as_text(fields.GetBool(m, field));
    case FieldDescriptor::CPPTYPE_ENUM:
      return as_text(fields.GetEnumValue(m, field));
    case FieldDescriptor::CPPTYPE_UINT32:
      return as_text(fields.GetUInt32(m, field));
    case FieldDescriptor::CPPTYPE_INT64:
      return as_text(fields.GetInt64(m, field));
    default:
      ATOMIX_CHECK(
          field->cpp_type() == FieldDescriptor::CPPTYPE_UINT64, "other numbers have 64 bits");
      return as_text(fields.GetUInt64(m, field));
  }
}

}  // namespace

std::string text_of_bytes(std::string_view bytes) {
  constexpr std::size_t shown_max = 64;
  std::string text = absl::StrCat("\"", std::string(bytes.substr(0, shown_max)), "\"");
  if (bytes.size() > shown_max) absl::StrAppend(&text, "...", bytes.size(), "#", crc32c(bytes));
  return text;
}

std::string text_of_status(const absl::Status& status) {
  if (status.ok()) return "ok";
  const bool is_unknown = certainty_of(status) == certainty::unknown;
  return absl::StatusCodeToString(status.code()) + (is_unknown ? " (outcome unknown)" : "");
}

std::string text_of_message(const google::protobuf::Message& message) {
  const google::protobuf::Descriptor& type = *message.GetDescriptor();
  std::string text;
  int count = 0;
  for (int i = 0; i < type.field_count(); ++i) {
    const FieldDescriptor* const field = type.field(i);
    if (field->name() == "handle" || field->name() == "listener") continue;
    absl::StrAppend(&text, count++ == 0 ? "" : " ", text_of_field(message, field));
  }
  return count == 1 ? text : absl::StrCat("(", text, ")");
}

}  // namespace atomix::sim
