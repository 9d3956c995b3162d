// SPDX-License-Identifier: Apache-2.0
#include "resources/state/parse_as_written.hpp"

#include <google/protobuf/descriptor.h>
#include <google/protobuf/io/coded_stream.h>
#include <google/protobuf/io/zero_copy_stream_impl_lite.h>
#include <google/protobuf/message.h>
#include <google/protobuf/unknown_field_set.h>

#include <string>
#include <utility>

namespace atomix::resources {
namespace {

using google::protobuf::FieldDescriptor;
using google::protobuf::UnknownField;
using google::protobuf::UnknownFieldSet;

// Sets texts and inner messages by reflection, and leaves the other fields to Protobuf.
// NOLINTNEXTLINE(misc-no-recursion): messages nest.
bool merge_by_field(google::protobuf::Message& message, std::string_view bytes) {
  UnknownFieldSet fields;
  if (!fields.ParseFromArray(bytes.data(), static_cast<int>(bytes.size()))) return false;
  const auto& access = *message.GetReflection();
  UnknownFieldSet others;
  for (int i = 0; i < fields.field_count(); ++i) {
    const UnknownField& found = fields.field(i);
    const FieldDescriptor* const field = message.GetDescriptor()->FindFieldByNumber(found.number());
    const bool has_bytes = field != nullptr && found.type() == UnknownField::TYPE_LENGTH_DELIMITED;
    if (has_bytes && field->type() == FieldDescriptor::TYPE_MESSAGE) {
      auto* const inner = field->is_repeated() ? access.AddMessage(&message, field)
                                               : access.MutableMessage(&message, field);
      if (!merge_by_field(*inner, found.length_delimited())) return false;
    } else if (has_bytes && field->type() == FieldDescriptor::TYPE_STRING) {
      std::string text{found.length_delimited()};
      field->is_repeated() ? access.AddString(&message, field, std::move(text))
                           : access.SetString(&message, field, std::move(text));
    } else {
      others.AddField(found);
    }
  }
  std::string rest;
  others.SerializeToString(&rest);
  google::protobuf::io::ArrayInputStream stream{rest.data(), static_cast<int>(rest.size())};
  google::protobuf::io::CodedInputStream in{&stream};
  return message.MergePartialFromCodedStream(&in);
}

}  // namespace

bool parse_as_written(google::protobuf::MessageLite& message, std::string_view bytes) {
  if (message.ParsePartialFromArray(bytes.data(), static_cast<int>(bytes.size()))) return true;
  auto* const with_reflection = dynamic_cast<google::protobuf::Message*>(&message);
  message.Clear();
  return with_reflection != nullptr && merge_by_field(*with_reflection, bytes);
}

}  // namespace atomix::resources
