// SPDX-License-Identifier: Apache-2.0
#include "tools/etcd/json_request.hpp"

#include <google/protobuf/descriptor.h>
#include <google/protobuf/util/json_util.h>
#include <nlohmann/json.hpp>

#include "tools/etcd/txn_limit.hpp"

namespace atomix::tools::etcd {
namespace {

using google::protobuf::Descriptor;
using google::protobuf::FieldDescriptor;
using nlohmann::json;

constexpr int nesting_max = 100;

absl::Status malformed(const std::string& reason) {
  return absl::InvalidArgumentError(
      "the request is malformed (keys and values are in Base64): " + reason);
}

// The library's parser could check the depth in a callback, but then its cost is quadratic.
bool is_too_deep(std::string_view text) {
  int depth = 0;
  bool is_in_string = false;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const char next = text[i];
    if (next == '"') is_in_string = !is_in_string;
    if (is_in_string) {
      i += next == '\\' ? 1 : 0;
    } else if (next == '{' || next == '[') {
      if (depth++ > nesting_max) return true;
    } else if (next == '}' || next == ']') {
      --depth;
    }
  }
  return false;
}

// Protobuf's option to ignore unknown fields would ignore unknown names of values too.
absl::Status parse_strictly(const std::string& text, google::protobuf::Message& into) {
  constexpr std::size_t reason_bytes_max = 200;
  google::protobuf::util::JsonParseOptions options;
  options.case_insensitive_enum_parsing = true;
  into.Clear();
  const auto parsed = google::protobuf::util::JsonStringToMessage(text, &into, options);
  if (parsed.ok()) return absl::OkStatus();
  return malformed(std::string{parsed.message().substr(0, reason_bytes_max)});
}

const FieldDescriptor* field_named(const std::string& name, const Descriptor& type) {
  for (int i = 0; i < type.field_count(); ++i)
    if (type.field(i)->name() == name || type.field(i)->json_name() == name) return type.field(i);
  return nullptr;
}

// Checks the JSON types of fields. Protobuf's parser would accept a string for a boolean, and a
// single element for a list. Removes unknown fields and line breaks in Base64, which it refuses.
class field_check {
 public:
  // NOLINTNEXTLINE(misc-no-recursion): the depth is bounded by `nesting_max`.
  void visit(json& value, const Descriptor& type) {
    if (!value.is_structured()) return;
    if (value.is_object() && &type == resources::store::proto::Step::descriptor()) ++steps_;
    for (auto each = value.begin(); each != value.end();) {
      const FieldDescriptor* const field =
          value.is_array() ? nullptr : field_named(each.key(), type);
      if (value.is_object() && field == nullptr) {
        each = value.erase(each);
        has_changed_ = true;
        continue;
      }
      if (field != nullptr && !fits(*each, *field)) wrong_field_ = field->name();
      if (field != nullptr && field->type() == FieldDescriptor::TYPE_BYTES) unwrap(*each);
      const Descriptor* const inner = field == nullptr ? &type : field->message_type();
      // Protobuf would go on, and describe the place of each such element.
      if (field == nullptr && each->is_primitive() && !each->is_null()) wrong_field_ = "an element";
      if (inner != nullptr) visit(*each, *inner);
      ++each;
    }
  }
  [[nodiscard]] bool has_changed_request() const { return has_changed_; }
  [[nodiscard]] std::size_t steps() const { return steps_; }
  /// Returns the first field with a wrong type; empty if there is none.
  [[nodiscard]] const std::string& wrong_field() const { return wrong_field_; }

 private:
  // The program `base64` breaks its output into lines.
  void unwrap(json& base64) {
    if (!base64.is_string()) return;
    const auto is_break = [](char each) {
      return each == '\n' || each == '\r';
    };
    if (std::erase_if(base64.get_ref<std::string&>(), is_break) != 0) has_changed_ = true;
  }
  static bool fits(const json& value, const FieldDescriptor& field) {
    if (value.is_null()) return true;
    return value.is_array() == field.is_repeated()
           && value.is_boolean() == (field.type() == FieldDescriptor::TYPE_BOOL);
  }

  bool has_changed_ = false;
  std::size_t steps_ = 0;
  std::string wrong_field_;
};

}  // namespace

absl::Status parse_json_request(const std::string& text, google::protobuf::Message& into) {
  if (is_too_deep(text)) return malformed("it is nested too deeply");
  json request = json::parse(text, nullptr, false);
  if (request.is_discarded()) return malformed("it is not valid JSON");
  field_check check;
  check.visit(request, *into.GetDescriptor());
  if (!check.wrong_field().empty()) return malformed(check.wrong_field() + " has the wrong type");
  if (absl::Status size = check_step_count(check.steps()); !size.ok()) return size;
  return parse_strictly(check.has_changed_request() ? request.dump() : text, into);
}

}  // namespace atomix::tools::etcd
