// SPDX-License-Identifier: Apache-2.0
#include "sim/run/scenario/scenario_fields.hpp"

#include "actors/config/json_shape.hpp"
#include "sim/checker/history/brief.hpp"
#include "sim/world/engine/time.hpp"
#include "sim/world/plans/run_hosts.hpp"

#include "raft/base/text.hpp"
#include "raft/base/utf8.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>
#include <absl/strings/substitute.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <optional>
#include <stdexcept>
#include <vector>

namespace atomix::sim {
namespace {

using nlohmann::json;

constexpr std::uint64_t ppm_max = 1'000'000;
constexpr std::uint64_t all_hosts = bits_of(0, 2 * hosts_max + user_nodes_max);
constexpr presence needed = presence::needed;
constexpr presence may_be_absent = presence::optional;

constexpr std::array<std::string_view, 2> disk_model_names{"posix", "ext4"};

// All but those of `system_settings::each_number`.
constexpr number_field number_fields[] = {
    {"format", 0, 1'000, needed},
    {"seed", 0, no_limit, needed},
    {"time_ns", 0, duration_max, needed},
    {"replicas", 1, hosts_max, needed},
    {"clients", 1, hosts_max, needed},
    named_field("disk_model", disk_model_names),
    {"disk_noise", 0, no_limit, may_be_absent},
    // Leases allow for clocks that differ by a tenth.
    {"drift_ppm", 0, ppm_max / 20, may_be_absent},
    {"delay_ns", 0, 10 * millisecond, may_be_absent},
    {"delay_tail_ns", 0, 10 * millisecond, may_be_absent},
    {"lost_ppm", 0, ppm_max, may_be_absent},
    {"repeated_ppm", 0, ppm_max, may_be_absent},
    {"reordered_ppm", 0, ppm_max, may_be_absent},
    {"corrupt_ppm", 0, ppm_max, may_be_absent},
    // The fields of a fault. Its target is taken modulo the number of hosts.
    {"start_ns", 0, duration_max, needed},
    {"duration_ns", 0, duration_max, needed},
    {"target", 0, hosts_max * (hosts_max + 1) - 1, needed},
    {"group", 0, all_hosts, needed},
    {"others", 0, all_hosts, may_be_absent},
    {"detail", 0, 63, needed},
    {"file_work", 0, no_limit, may_be_absent},
    {"stall", 0, 2 * actors::disk_lanes, may_be_absent},
    {"sessions", 0, 64, may_be_absent},
    {"skew_ns", 0, duration_max, may_be_absent},
    // The fields of a fault's trigger.
    {"skip", 0, no_limit, needed},
    {"after_ns", 0, duration_max, needed},
    {"length_ns", 0, duration_max, needed},
    // The further fields of a placed fault.
    {"victims", 0, bits_of(0, user_nodes_max), may_be_absent},
    {"offset", 0, no_limit, may_be_absent},
    {"code", 0, 0xffff'ffff, may_be_absent},
    // The fields of a call.
    {"at_ns", 0, duration_max, needed},
    {"client", 0, hosts_max - 1, needed},
    {"node", 0, user_nodes_max - 1, needed},
    {"word", 0, no_limit, needed},
};

const number_field* find_in(std::span<const number_field> fields, std::string_view name) {
  const auto found = std::ranges::find(fields, name, &number_field::name);
  return found == fields.end() ? nullptr : &*found;
}

std::string one_of(std::span<const std::string_view> names) {
  const std::vector<std::string> texts(names.begin(), names.end());
  return "one of " + absl::StrJoin(texts, ", ");
}

std::string range_of(const number_field& field) {
  if (!field.names.empty()) return one_of(field.names);
  return absl::StrCat("a whole number from ", field.least, " to ", field.most);
}

// Also accepts whole numbers that other programs wrote as 2e10, if the conversion is exact.
std::optional<std::uint64_t> whole_number(const json& found) {
  constexpr double exact_max = 9'007'199'254'740'992;  // 2^53
  if (found.is_number_unsigned()) return found.get<std::uint64_t>();
  if (!found.is_number_float()) return std::nullopt;
  const auto number = found.get<double>();
  const bool is_exact = number >= 0 && number <= exact_max && std::floor(number) == number;
  return is_exact ? std::optional{static_cast<std::uint64_t>(number)} : std::nullopt;
}

// Describes where parsing stopped: line and column, the text there, and the valid range of a number
// there.
std::string describe_place(
    std::string_view text, std::size_t bytes_read, std::span<const number_field> own) {
  const std::size_t at = std::min(bytes_read == 0 ? 0 : bytes_read - 1, text.size());
  const std::string_view before = text.substr(0, at);
  const std::size_t begin = before.rfind('\n') + 1;  // 0 if there is none
  const std::size_t first = std::min(text.find_first_not_of(" \t", begin), text.size());
  const std::string_view line = text.substr(first, text.find_first_of("\r\n", first) - first);
  std::string place = absl::Substitute(
      "line $0, column $1$2",
      std::count(before.begin(), before.end(), '\n') + 1,
      count_characters(before.substr(begin)) + 1,
      line.empty() ? " (the end)" : " in '" + checker::brief_text(line) + "'");
  const std::size_t name_end = std::min(before.rfind("\":"), before.size());
  const std::size_t name = before.substr(0, name_end).rfind('"') + 1;
  const std::string_view key = before.substr(name, name_end - name);
  const number_field* const of_all = find_number_field(key);
  const number_field* const field = of_all == nullptr ? find_in(own, key) : of_all;
  if (field != nullptr && name >= begin)
    absl::StrAppend(&place, "; ", field->name, " must be ", range_of(*field));
  return place;
}

void check_shape(std::string_view text) {
  constexpr std::size_t depth_max = 9;  // a scenario needs 3; printing recurses for each level
  const json_shape shape{text, depth_max};
  if (shape.is_too_deep()) throw std::invalid_argument("lists are nested too deeply");
  if (const auto& name = shape.repeated_name())
    throw std::invalid_argument(absl::StrCat(checker::brief_text(*name), " is there twice"));
}

}  // namespace

const number_field* find_number_field(std::string_view name) {
  return find_in(number_fields, name);
}

scenario_fields::scenario_fields(const json& object, std::string place)
    : object_(object), place_(std::move(place)) {
  if (object.is_object()) return;
  const std::string name = place_.empty() ? "the file" : place_.substr(0, place_.size() - 1);
  throw std::invalid_argument(
      absl::StrCat(
          name, " is ", checker::brief_text(object.dump()), "; it must be an object, {...}"));
}

void scenario_fields::refuse(
    std::string_view name, const json& found, const std::string& expected) const {
  throw std::invalid_argument(
      absl::Substitute(
          "$0$1 is $2; it must be $3",
          place_,
          std::string{name},
          checker::brief_text(found.dump()),
          expected));
}

const json* scenario_fields::find(const char* name, presence when) {
  known_.insert(name);
  const auto found = object_.find(name);
  if (found != object_.end()) return &*found;
  if (when == presence::optional) return nullptr;
  const number_field* const field = find_number_field(name);
  throw std::invalid_argument(
      absl::StrCat(
          place_, name, " is missing", field == nullptr ? "" : "; it must be " + range_of(*field)));
}

std::size_t scenario_fields::choice(const char* name, std::span<const std::string_view> names) {
  const json& given = *find(name, presence::needed);
  const auto found = std::ranges::find(names, given.is_string() ? given.get<std::string>() : "");
  if (found == names.end()) refuse(name, given, one_of(names));
  return static_cast<std::size_t>(found - names.begin());
}

std::uint64_t scenario_fields::number_in(const json& found, const number_field& field) {
  if (!field.names.empty()) return choice(field.name, field.names);
  const auto number = whole_number(found);
  if (!number || *number < field.least || *number > field.most)
    refuse(field.name, found, range_of(field));
  return *number;
}

void scenario_fields::read(const char* name, bool& into) {
  const json* const found = find(name, presence::optional);
  if (found == nullptr) return;
  if (!found->is_boolean()) refuse(name, *found, "true or false");
  into = found->get<bool>();
}

std::string scenario_fields::text(const char* name, presence when) {
  const json* const found = find(name, when);
  if (found == nullptr) return {};
  if (!found->is_string()) refuse(name, *found, "a text");
  return found->get<std::string>();
}

const json& scenario_fields::list(const char* name) {
  const json& found = *find(name, presence::needed);
  if (!found.is_array()) refuse(name, found, "a list, [...]");
  return found;
}

void scenario_fields::expect_no_others() const {
  for (const auto& [name, found] : object_.items()) {
    if (known_.contains(name)) continue;
    throw std::invalid_argument(
        absl::StrCat(
            place_,
            checker::brief_text(name),
            " is not a field that this program knows: is it misspelt, or did a later version write "
            "it?"));
  }
}

json parse_scenario_text(std::string_view text, std::span<const number_field> own) {
  const auto decoded = decode_text(text);
  if (!decoded.ok()) throw std::invalid_argument(std::string{decoded.status().message()});
  const std::string& utf8 = *decoded;
  check_shape(utf8);
  try {
    return json::parse(utf8);
  } catch (const json::parse_error& wrong) {
    std::string reason = wrong.what();
    // Drop the prefix of "[json.exception.parse_error.101] parse error at line 1, column 2: syntax
    // ...".
    reason.erase(0, std::min(reason.find(": ") + 2, reason.size()));
    throw std::invalid_argument(absl::StrCat(describe_place(utf8, wrong.byte, own), ": ", reason));
  }
}

}  // namespace atomix::sim
