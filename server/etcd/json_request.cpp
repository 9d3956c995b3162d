// SPDX-License-Identifier: Apache-2.0
#include "server/etcd/json_request.hpp"

#include "server/etcd/txn_limit.hpp"

#include <absl/strings/match.h>
#include <absl/strings/str_cat.h>
#include <google/protobuf/descriptor.h>
#include <google/protobuf/util/json_util.h>
#include <nlohmann/json.hpp>

#include <cstdint>
#include <vector>

namespace atomix::server::etcd {
namespace {

using google::protobuf::Descriptor;
using google::protobuf::FieldDescriptor;
using nlohmann::json;

constexpr std::size_t nesting_max = 100;

absl::Status malformed(const std::string& reason) {
  return absl::InvalidArgumentError(
      "the request is malformed (keys and values are in Base64): " + reason);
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

// Copies a request for Protobuf's parser, without unknown fields and line breaks in Base64, which
// that refuses. Checks the JSON types of fields, because it would accept a string for a boolean,
// and a single element for a list. It builds no tree: that would hold up the port for too long.
class request_filter final : public json::json_sax_t {
 public:
  explicit request_filter(const Descriptor& type) : open_{&type} {}

  [[nodiscard]] const std::string& text() const { return text_; }
  [[nodiscard]] const absl::Status& error() const { return error_; }

  bool null() override { return add(shape::null, "null"); }
  bool boolean(bool value) override { return add(shape::boolean, value ? "true" : "false"); }
  bool number_integer(std::int64_t value) override { return add(shape::scalar, value); }
  bool number_unsigned(std::uint64_t value) override { return add(shape::scalar, value); }
  bool number_float(double /*value*/, const std::string& spelled) override {
    return add(shape::scalar, spelled);
  }
  bool string(std::string& value) override {
    if (is_skipping()) return true;
    // The program `base64` breaks its output into lines.
    if (field_ != nullptr && field_->type() == FieldDescriptor::TYPE_BYTES)
      std::erase_if(value, [](char each) { return each == '\n' || each == '\r'; });
    return add(shape::scalar, json(std::move(value)).dump());
  }
  bool binary(json::binary_t& /*value*/) override { return false; }  // JSON has none

  bool key(std::string& name) override {
    if (skipped_depth_ > 0) return true;
    const Descriptor* const type = open_.back();
    field_ = type == nullptr ? nullptr : field_named(name, *type);
    is_unknown_ = type != nullptr && field_ == nullptr;
    if (is_unknown_) return true;
    separate();
    absl::StrAppend(&text_, json(std::move(name)).dump(), ":");
    return true;
  }
  bool start_object(std::size_t /*size*/) override { return open(shape::object, "{"); }
  bool end_object() override { return close('}'); }
  bool start_array(std::size_t /*size*/) override { return open(shape::array, "["); }
  bool end_array() override { return close(']'); }

  bool parse_error(
      std::size_t /*position*/,
      const std::string& /*token*/,
      const json::exception& /*error*/) override {
    return refuse(malformed("it is not valid JSON"));
  }

 private:
  enum class shape : std::uint8_t { null, boolean, scalar, object, array };

  [[nodiscard]] bool is_skipping() const { return is_unknown_ || skipped_depth_ > 0; }

  bool refuse(absl::Status why) {
    error_ = std::move(why);
    return false;
  }

  // Checks the next value, which belongs to `field_` or is an element of a list.
  [[nodiscard]] bool fits(shape next) const {
    if (next == shape::null) return true;
    if (field_ == nullptr)
      return next == shape::object || next == shape::array || open_.back() == nullptr;
    return (next == shape::array) == field_->is_repeated()
           && (next == shape::boolean) == (field_->type() == FieldDescriptor::TYPE_BOOL);
  }

  void separate() {
    if (!text_.empty() && !absl::StrContains("{[:", text_.back())) text_ += ',';
  }

  bool add(shape next, const absl::AlphaNum& spelled) {
    if (is_skipping()) return true;
    if (!fits(next)) {
      const std::string name{field_ == nullptr ? "an element" : field_->name()};
      return refuse(malformed(name + " has the wrong type"));
    }
    separate();
    absl::StrAppend(&text_, spelled);
    field_ = nullptr;
    return true;
  }

  bool open(shape next, const char* bracket) {
    if (open_.size() + skipped_depth_ > nesting_max + 1)
      return refuse(malformed("it is nested too deeply"));
    if (is_skipping()) {
      ++skipped_depth_;
      return true;
    }
    const Descriptor* const type = field_ == nullptr ? open_.back() : field_->message_type();
    if (!add(next, bracket)) return false;
    open_.push_back(type);
    if (next == shape::object && type == resources::store::proto::Step::descriptor()) ++steps_;
    error_ = check_step_count(steps_);
    return error_.ok();
  }

  bool close(char bracket) {
    is_unknown_ = false;
    if (skipped_depth_ > 0) {
      --skipped_depth_;
      return true;
    }
    open_.pop_back();
    text_ += bracket;
    return true;
  }

  // The message type of each open object or list; null where Protobuf expects no message.
  std::vector<const Descriptor*> open_;
  const FieldDescriptor* field_ = nullptr;  // of the last key, until its value has come
  bool is_unknown_ = false;                 // the last key names no field
  std::size_t skipped_depth_ = 0;           // open brackets in the value of an unknown field
  std::size_t steps_ = 0;
  std::string text_;
  absl::Status error_;
};

}  // namespace

absl::Status parse_json_request(const std::string& text, google::protobuf::Message& into) {
  request_filter filter{*into.GetDescriptor()};
  if (!json::sax_parse(text, &filter)) return filter.error();
  return parse_strictly(filter.text(), into);
}

}  // namespace atomix::server::etcd
