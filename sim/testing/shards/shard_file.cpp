// SPDX-License-Identifier: Apache-2.0
#include "sim/testing/shards/shard_file.hpp"

#include "sim/report/text_sink.hpp"
#include "sim/testing/campaign/running_test.hpp"
#include "sim/world/record/escape.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_replace.h>
#include <nlohmann/json.hpp>

#include <chrono>
#include <fstream>
#include <system_error>

namespace atomix::testing {
namespace {

using nlohmann::json;

constexpr const char* name_of_shard_file = "shard.json";
constexpr const char* place_of_scenario = "{scenario}";

json json_of_moment(const search_progress& at) {
  return {
      at.real_time.count(),
      at.cpu_time.count(),
      at.runs,
      at.known_places,
      at.hit_places,
      at.kept_runs,
      at.branches};
}

search_progress moment_in(const json& j) {
  using std::chrono::milliseconds;
  return {
      milliseconds{j.at(0).get<std::int64_t>()},
      milliseconds{j.at(1).get<std::int64_t>()},
      j.at(2).get<std::uint64_t>(),
      j.at(3).get<std::uint64_t>(),
      j.at(4).get<std::uint64_t>(),
      j.at(5).get<std::uint64_t>(),
      j.at(6).get<std::uint64_t>()};
}

// In place of a path, a group may have the reason why its file was not written.
std::string path_below(const std::filesystem::path& directory, const std::string& path) {
  std::error_code error;
  return std::filesystem::is_regular_file(path, error)
             ? std::filesystem::relative(path, directory, error).string()
             : "";
}

json stored_group(const failure_group& group, const std::filesystem::path& directory) {
  const result& example = group.example;
  const finding shown = example.shown.value_or(example.found.value_or(finding{}));
  const std::string scenario = path_below(directory, example.repro_file);
  std::string again = example.again;
  if (!scenario.empty()) {
    absl::StrReplaceAll(
        {{sim::shell_word(path_from_start(example.repro_file)), place_of_scenario}}, &again);
  }
  return {
      {"title", group.title},
      {"known", group.is_known},
      {"runs", group.runs},
      {"first", json_of_moment(group.first)},
      {"messages", group.messages},
      {"finding", {shown.claim, shown.sentence, shown.where, shown.at.count()}},
      {"cause", example.cause},
      {"shrunk", example.smallest ? "shrunk to:\n" + example.smallest->to_string() : ""},
      {"again", again},
      {"scenario", scenario},
      {"report", path_below(directory, example.report)}};
}

failure_group group_in(const json& j, const std::filesystem::path& directory) {
  const auto text = [&j](const char* key) {
    return j.at(key).get<std::string>();
  };
  const auto path = [&](const char* key) {
    return text(key).empty() ? std::string{} : (directory / text(key)).string();
  };
  failure_group group{
      text("title"),
      j.at("known").get<bool>(),
      j.at("runs").get<std::uint64_t>(),
      moment_in(j.at("first")),
      {}};
  j.at("messages").get_to(group.messages);
  const json& shown = j.at("finding");
  result& example = group.example;
  example.found = finding{
      shown.at(0).get<std::string>(),
      shown.at(1).get<std::string>(),
      shown.at(2).get<std::string>(),
      std::chrono::nanoseconds{shown.at(3).get<std::int64_t>()}};
  example.cause = text("cause");
  example.repro_file = path("scenario");
  example.report = path("report");
  const std::string scenario = sim::shell_word(example.repro_file);
  example.again =
      text("shrunk") + absl::StrReplaceAll(text("again"), {{place_of_scenario, scenario}});
  return group;
}

// `visit` gets each field that JSON holds as it is.
template <class Record, class Visit>
void for_each_plain_field(Record& record, Visit visit) {
  visit("number", record.identity.part.number);
  visit("count", record.identity.part.count);
  visit("campaign", record.identity.campaign);
  visit("name", record.name);
  visit("aims", record.aims);
  visit("has_cluster", record.has_cluster);
  visit("has_ended", record.has_ended);
  visit("asks_for_faults", record.asks_for_faults);
  visit("idle_kinds", record.idle_kinds);
  visit("idle_patterns", record.idle_patterns);
  visit("sums", record.sums);
}

}  // namespace

std::string directory_of_shard(const shard& part) {
  return absl::StrCat("shard-", part.number, "-of-", part.count);
}

absl::Status write_shard_file(const shard_record& record, const std::filesystem::path& directory) {
  json j{{"progress", json_of_moment(record.progress)}, {"groups", json::array()}};
  for_each_plain_field(record, [&j](const char* key, const auto& field) { j[key] = field; });
  for (const failure_group& each : record.groups)
    j["groups"].push_back(stored_group(each, directory));
  return sim::replace_file(
      directory / name_of_shard_file, j.dump(1, ' ', false, json::error_handler_t::replace));
}

absl::StatusOr<shard_record> read_shard_file(const std::filesystem::path& directory) {
  std::ifstream file{directory / name_of_shard_file};
  if (!file) return absl::NotFoundError(absl::StrCat("has no ", name_of_shard_file));
  absl::Status damaged = absl::DataLossError(
      absl::StrCat("has a ", name_of_shard_file, " that is damaged, or of another version"));
  try {
    const json j = json::parse(file);
    shard_record record;
    for_each_plain_field(record, [&j](const char* key, auto& field) { j.at(key).get_to(field); });
    record.progress = moment_in(j.at("progress"));
    std::uint64_t grouped_runs = 0;
    for (const json& each : j.at("groups").get_ref<const json::array_t&>())
      grouped_runs += record.groups.emplace_back(group_in(each, directory)).runs;
    const shard& part = record.identity.part;
    if (part.number == 0 || part.number > part.count || record.sums.found > grouped_runs)
      return damaged;
    return record;
  } catch (const json::exception&) {
    return damaged;
  }
}

}  // namespace atomix::testing
