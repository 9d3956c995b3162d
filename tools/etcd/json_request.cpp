// SPDX-License-Identifier: Apache-2.0
#include "tools/etcd/json_request.hpp"

#include <google/protobuf/descriptor.h>
#include <google/protobuf/util/json_util.h>
#include <nlohmann/json.hpp>

namespace atomix::tools::etcd {
namespace {

using google::protobuf::Descriptor;
using google::protobuf::FieldDescriptor;
using nlohmann::json;

constexpr int nesting_max = 100;

// Protobuf's option to ignore unknown fields would ignore unknown names of values too.
absl::Status parse_strictly(const std::string& text, google::protobuf::Message& into) {
  constexpr std::size_t reason_bytes_max = 200;
  google::protobuf::util::JsonParseOptions options;
  options.case_insensitive_enum_parsing = true;
  into.Clear();
  const auto parsed = google::protobuf::util::JsonStringToMessage(text, &into, options);
  if (parsed.ok()) return absl::OkStatus();
  return absl::InvalidArgumentError(
      "the request is malformed (keys and values are in Base64): "
      + std::string{parsed.message().substr(0, reason_bytes_max)});
}

const FieldDescriptor* field_named(const std::string& name, const Descriptor& type) {
  for (int i = 0; i < type.field_count(); ++i)
    if (type.field(i)->name() == name || type.field(i)->json_name() == name) return type.field(i);
  return nullptr;
}

// NOLINTNEXTLINE(misc-no-recursion): the depth is bounded by `nesting_max`.
void remove_unknown_fields(json& value, const Descriptor& type) {
  if (!value.is_structured()) return;
  for (auto each = value.begin(); each != value.end();) {
    const FieldDescriptor* const field = value.is_array() ? nullptr : field_named(each.key(), type);
    const Descriptor* const inner = field == nullptr ? &type : field->message_type();
    if (value.is_object() && field == nullptr) {
      each = value.erase(each);
      continue;
    }
    if (inner != nullptr) remove_unknown_fields(*each, *inner);
    ++each;
  }
}

}  // namespace

absl::Status parse_json_request(const std::string& text, google::protobuf::Message& into) {
  absl::Status strict = parse_strictly(text, into);
  if (strict.ok()) return strict;
  bool is_too_deep = false;
  const auto note_depth = [&is_too_deep](int depth, json::parse_event_t, const json&) {
    is_too_deep = is_too_deep || depth > nesting_max;
    return !is_too_deep;
  };
  json request = json::parse(text, note_depth, false);
  if (is_too_deep || request.is_discarded()) return strict;
  remove_unknown_fields(request, *into.GetDescriptor());
  return parse_strictly(request.dump(), into);
}

}  // namespace atomix::tools::etcd
