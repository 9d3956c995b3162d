// SPDX-License-Identifier: Apache-2.0
#include "sim/checker/models/machine_words.hpp"

#include "sim/checker/history/brief.hpp"
#include "sim/checker/history/cat.hpp"

#include <google/protobuf/descriptor.h>

#include <algorithm>
#include <limits>
#include <utility>
#include <vector>

namespace atomix::checker {
namespace {

using google::protobuf::Descriptor;
using google::protobuf::FieldDescriptor;
using google::protobuf::Message;

std::string with_dashes(std::string_view text) {
  std::string name{text};
  std::replace(name.begin(), name.end(), '_', '-');
  return name;
}

value unsigned_value(std::uint64_t n) {
  constexpr auto most = static_cast<std::uint64_t>(std::numeric_limits<std::int64_t>::max());
  return n <= most ? value{static_cast<std::int64_t>(n)} : value{std::to_string(n)};
}

value item_of(const Message& m, const FieldDescriptor& field, int i) {
  const auto& r = *m.GetReflection();
  switch (field.cpp_type()) {
    case FieldDescriptor::CPPTYPE_INT32:
      return std::int64_t{r.GetRepeatedInt32(m, &field, i)};
    case FieldDescriptor::CPPTYPE_INT64:
      return r.GetRepeatedInt64(m, &field, i);
    case FieldDescriptor::CPPTYPE_UINT32:
      return unsigned_value(r.GetRepeatedUInt32(m, &field, i));
    case FieldDescriptor::CPPTYPE_UINT64:
      return unsigned_value(r.GetRepeatedUInt64(m, &field, i));
    case FieldDescriptor::CPPTYPE_DOUBLE:
      return value::data{r.GetRepeatedDouble(m, &field, i)};
    case FieldDescriptor::CPPTYPE_FLOAT:
      return value::data{double{r.GetRepeatedFloat(m, &field, i)}};
    case FieldDescriptor::CPPTYPE_BOOL:
      return r.GetRepeatedBool(m, &field, i);
    case FieldDescriptor::CPPTYPE_ENUM:
      return value::word(with_dashes(r.GetRepeatedEnum(m, &field, i)->name()));
    case FieldDescriptor::CPPTYPE_STRING:
      return r.GetRepeatedString(m, &field, i);
    case FieldDescriptor::CPPTYPE_MESSAGE:
      return value_of(r.GetRepeatedMessage(m, &field, i));
  }
  return {};
}

value list_of(const Message& m, const FieldDescriptor& field) {
  std::vector<value> items(static_cast<std::size_t>(m.GetReflection()->FieldSize(m, &field)));
  for (std::size_t i = 0; i < items.size(); ++i)
    items[i] = item_of(m, field, static_cast<int>(i));
  if (field.is_map()) std::ranges::sort(items);  // `:key` sorts before `:value`
  return value::of(std::move(items));
}

value field_of(const Message& m, const FieldDescriptor& field) {
  const auto& r = *m.GetReflection();
  if (field.is_repeated()) return list_of(m, field);
  if (field.has_presence() && !r.HasField(m, &field)) return {};
  switch (field.cpp_type()) {
    case FieldDescriptor::CPPTYPE_INT32:
      return std::int64_t{r.GetInt32(m, &field)};
    case FieldDescriptor::CPPTYPE_INT64:
      return r.GetInt64(m, &field);
    case FieldDescriptor::CPPTYPE_UINT32:
      return unsigned_value(r.GetUInt32(m, &field));
    case FieldDescriptor::CPPTYPE_UINT64:
      return unsigned_value(r.GetUInt64(m, &field));
    case FieldDescriptor::CPPTYPE_DOUBLE:
      return value::data{r.GetDouble(m, &field)};
    case FieldDescriptor::CPPTYPE_FLOAT:
      return value::data{double{r.GetFloat(m, &field)}};
    case FieldDescriptor::CPPTYPE_BOOL:
      return r.GetBool(m, &field);
    case FieldDescriptor::CPPTYPE_ENUM:
      return value::word(with_dashes(r.GetEnum(m, &field)->name()));
    case FieldDescriptor::CPPTYPE_STRING:
      return r.GetString(m, &field);
    case FieldDescriptor::CPPTYPE_MESSAGE:
      return value_of(r.GetMessage(m, &field));
  }
  return {};
}

bool set_number(Message& m, const FieldDescriptor& field, std::int64_t n) {
  const auto& r = *m.GetReflection();
  switch (field.cpp_type()) {
    case FieldDescriptor::CPPTYPE_INT32:
      if (n != static_cast<std::int32_t>(n)) return false;
      r.SetInt32(&m, &field, static_cast<std::int32_t>(n));
      return true;
    case FieldDescriptor::CPPTYPE_INT64:
      r.SetInt64(&m, &field, n);
      return true;
    case FieldDescriptor::CPPTYPE_UINT32:
      if (n != static_cast<std::uint32_t>(n)) return false;
      r.SetUInt32(&m, &field, static_cast<std::uint32_t>(n));
      return true;
    case FieldDescriptor::CPPTYPE_UINT64:
      if (n < 0) return false;
      r.SetUInt64(&m, &field, static_cast<std::uint64_t>(n));
      return true;
    case FieldDescriptor::CPPTYPE_STRING:
      r.SetString(&m, &field, std::to_string(n));
      return true;
    case FieldDescriptor::CPPTYPE_DOUBLE:
    case FieldDescriptor::CPPTYPE_FLOAT:
    case FieldDescriptor::CPPTYPE_BOOL:
    case FieldDescriptor::CPPTYPE_ENUM:
    case FieldDescriptor::CPPTYPE_MESSAGE:
      return false;
  }
  return false;
}

bool set_word(Message& m, const FieldDescriptor& field, const std::string& word) {
  if (field.cpp_type() != FieldDescriptor::CPPTYPE_ENUM) return false;
  for (int i = 0; i < field.enum_type()->value_count(); ++i) {
    const auto* const meaning = field.enum_type()->value(i);
    if (with_dashes(meaning->name()) != word) continue;
    m.GetReflection()->SetEnum(&m, &field, meaning);
    return true;
  }
  return false;
}

bool assign_field(Message& m, const FieldDescriptor& field, const value& v) {
  if (v.is_nil()) return true;  // nil counts as an absent field
  if (field.is_repeated()) return false;
  if (const auto* n = v.as<std::int64_t>()) return set_number(m, field, *n);
  if (const auto* b = v.as<bool>()) {
    if (field.cpp_type() != FieldDescriptor::CPPTYPE_BOOL) return false;
    m.GetReflection()->SetBool(&m, &field, *b);
    return true;
  }
  if (const auto* word = v.as<keyword>()) return set_word(m, field, word->name);
  const auto* text = v.as<std::string>();
  if (text == nullptr) return false;
  if (field.cpp_type() != FieldDescriptor::CPPTYPE_STRING) return set_word(m, field, *text);
  m.GetReflection()->SetString(&m, &field, *text);
  return true;
}

absl::Status wrong_field_value(const Message& m, std::string_view field, const value& v) {
  return absl::InvalidArgumentError(
      cat("'", word_of(m), "' cannot take ", brief(v), " as its '", field, "'."));
}

const FieldDescriptor* field_named(const Descriptor& type, const value& name) {
  for (int i = 0; i < type.field_count(); ++i)
    if (name.is_word(with_dashes(type.field(i)->name()))) return type.field(i);
  return nullptr;
}

// Whether the field can have a value of this kind.
bool can_hold(const FieldDescriptor& field, const value& v) {
  if (field.is_repeated()) return v.items() != nullptr;
  if (v.is_nil()) return field.has_presence();
  if (field.cpp_type() == FieldDescriptor::CPPTYPE_MESSAGE) return false;
  if (field.cpp_type() == FieldDescriptor::CPPTYPE_BOOL) return v.as<bool>() != nullptr;
  if (field.cpp_type() == FieldDescriptor::CPPTYPE_ENUM) return v.as<keyword>() != nullptr;
  if (v.as<std::string>() != nullptr) return field.cpp_type() == FieldDescriptor::CPPTYPE_STRING;
  return v.as<std::int64_t>() != nullptr || v.as<double>() != nullptr;
}

absl::Status fill_named(Message& m, const dictionary& named) {
  for (const auto& [key, v] : named.entries) {
    const FieldDescriptor* const found = field_named(*m.GetDescriptor(), key);
    if (found == nullptr || !assign_field(m, *found, v)) return wrong_field_value(m, brief(key), v);
  }
  return absl::OkStatus();
}

const FieldDescriptor* place_field(const Message& operation) {
  for (const char* name : {"token", "epoch", "version"}) {
    const FieldDescriptor* field = operation.GetDescriptor()->FindFieldByName(name);
    if (field == nullptr || field->is_repeated()) continue;
    if (field->cpp_type() == FieldDescriptor::CPPTYPE_UINT64) return field;
  }
  return nullptr;
}

}  // namespace

std::string word_of(const Message& operation) {
  std::string word;
  for (const char c : operation.GetDescriptor()->name()) {
    const bool capital = c >= 'A' && c <= 'Z';
    if (capital && !word.empty()) word += '-';
    word += capital ? static_cast<char>(c - 'A' + 'a') : c;
  }
  return word;
}

value value_of(const Message& reply) {
  const auto& fields = *reply.GetDescriptor();
  if (fields.field_count() == 1) return field_of(reply, *fields.field(0));
  std::vector<std::pair<value, value>> named;
  for (int i = 0; i < fields.field_count(); ++i) {
    const FieldDescriptor& field = *fields.field(i);
    named.emplace_back(value::word(with_dashes(field.name())), field_of(reply, field));
  }
  return named.empty() ? value{} : value::map_of(std::move(named));
}

value first_of(const Message& reply) {
  const auto& fields = *reply.GetDescriptor();
  return fields.field_count() == 0 ? value{} : field_of(reply, *fields.field(0));
}

bool can_be_reply(const value& result, const Descriptor* type) {
  if (type == nullptr || type->field_count() == 0) return false;
  const auto* const named = result.as<dictionary>();
  if (named == nullptr) return can_hold(*type->field(0), result);
  return std::ranges::all_of(named->entries, [type](const auto& entry) {
    return field_named(*type, entry.first) != nullptr;
  });
}

const value& without_field_name(const value& result, const Descriptor* type) {
  const auto* const named = result.as<dictionary>();
  if (type == nullptr || type->field_count() != 1 || named == nullptr || named->entries.size() != 1)
    return result;
  const auto& [name, content] = named->entries.front();
  const Descriptor* const inner = type->field(0)->message_type();
  const bool is_ambiguous = inner != nullptr && field_named(*inner, name) != nullptr;
  return field_named(*type, name) != nullptr && !is_ambiguous ? content : result;
}

absl::Status fill(Message& operation, const value& argument) {
  if (argument.is_nil()) return absl::OkStatus();
  if (const auto* named = argument.as<dictionary>()) return fill_named(operation, *named);
  const auto* many = argument.items();
  const std::vector<value> values = many != nullptr ? *many : std::vector<value>{argument};
  for (std::size_t i = 0; i < values.size(); ++i) {
    if (static_cast<int>(i) >= operation.GetDescriptor()->field_count())
      return wrong_field_value(operation, cat("field ", i + 1), values[i]);
    const FieldDescriptor& field = *operation.GetDescriptor()->field(static_cast<int>(i));
    if (!assign_field(operation, field, values[i]))
      return wrong_field_value(operation, field.name(), values[i]);
  }
  return absl::OkStatus();
}

std::uint64_t place_meant(const Message& operation) {
  const FieldDescriptor* field = place_field(operation);
  return field == nullptr ? 0 : operation.GetReflection()->GetUInt64(operation, field);
}

void mean_place(Message& operation, std::uint64_t place) {
  operation.GetReflection()->SetUInt64(&operation, place_field(operation), place);
}

bool has_time_limit(const Message& operation) {
  const auto& fields = *operation.GetDescriptor();
  for (int i = 0; i < fields.field_count(); ++i) {
    const FieldDescriptor& field = *fields.field(i);
    if (!field.name().ends_with("_ms") || field.is_repeated()) continue;
    const value limit = field_of(operation, field);
    if (!limit.is_nil() && limit != value{0}) return true;
  }
  return false;
}

}  // namespace atomix::checker
