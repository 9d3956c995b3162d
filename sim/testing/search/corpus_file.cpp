// SPDX-License-Identifier: Apache-2.0
#include "sim/testing/search/corpus_file.hpp"

#include "sim/report/text_sink.hpp"

#include "raft/base/visible_text.hpp"

#include <absl/strings/str_cat.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <cerrno>
#include <fstream>
#include <stdexcept>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

namespace atomix::testing {

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(kept_run, scenario, length, cost, features, uses)

namespace {

using nlohmann::json;

constexpr const char* name_of_corpus_file = "corpus.json";
constexpr int corpus_format = 1;

void expect_sound(bool is_sound) {
  if (!is_sound) throw std::invalid_argument{"damaged"};
}

template <class Enum, class Names>
Enum enum_in(const json& name, const Names& names) {
  const auto found = std::ranges::find(names, name.get<std::string>());
  expect_sound(found != names.end());
  return static_cast<Enum>(found - names.begin());
}

json json_of_place(const sim::program_place& at) {
  return json::array(
      {sim::place_kind_names.at(std::to_underlying(at.kind)), at.text, at.offset, at.code});
}

sim::program_place place_in(const json& j) {
  return {
      enum_in<sim::place_kind>(j.at(0), sim::place_kind_names),
      j.at(1).get<std::string>(),
      j.at(2).get<std::uint64_t>(),
      j.at(3).get<std::uint64_t>()};
}

// `visit` gets each field that JSON holds as it is.
template <class Place, class Visit>
void for_each_count(Place& place, Visit visit) {
  visit("traits", place.traits);
  visit("hits", place.hits);
  visit("fired", place.fired);
  visit("makes_others_spin", place.makes_others_spin);
  visit("idle_searches", place.idle_searches);
}

json json_of_places(const stored_places& places) {
  json all = json::array();
  for (const auto& [key, facts] : places) {
    json one{{"role", key.first}, {"at", json_of_place(key.second)}};
    for_each_count(facts, [&one](const char* name, const auto& count) { one[name] = count; });
    if (facts.cause) {
      one["after"] = sim::placed_effect_names.at(std::to_underlying(facts.cause->effect));
      one["after_at"] = json_of_place(facts.cause->at);
    }
    all.push_back(std::move(one));
  }
  return all;
}

stored_places places_in(const json& all) {
  stored_places places;
  for (const json& one : all.get_ref<const json::array_t&>()) {
    known_place& facts = places[{one.at("role").get<std::string>(), place_in(one.at("at"))}];
    for_each_count(facts, [&one](const char* name, auto& count) { one.at(name).get_to(count); });
    if (!one.contains("after")) continue;
    facts.cause = {
        place_in(one.at("after_at")),
        enum_in<sim::placed_effect>(one.at("after"), sim::placed_effect_names)};
    expect_sound(!sim::is_place_of_thread(facts.cause->at.kind));
  }
  return places;
}

search_memory memory_in(const json& j) {
  expect_sound(j.at("format") == corpus_format);
  auto runs = j.at("runs").get<std::vector<kept_run>>();
  expect_sound(std::ranges::none_of(runs, [](const kept_run& each) {
    return each.features.empty() || each.length == 0;
  }));
  return {
      places_in(j.at("places")),
      {std::move(runs), j.at("features").get<std::set<sim::feature>>()},
      j.at("drawing").get<std::uint32_t>(),
      j.at("used_seeds").get<std::uint64_t>(),
      j.at("skipped_seeds").get<std::uint64_t>()};
}

}  // namespace

// All shards have begun with the same counts, so a sum would count those several times.
void search_memory::join(const search_memory& other) {
  for (const auto& [key, facts] : other.places) {
    known_place& own = places.try_emplace(key, facts).first->second;
    own.traits |= facts.traits;
    own.hits = std::max(own.hits, facts.hits);
    own.fired = std::max(own.fired, facts.fired);
    own.makes_others_spin = own.makes_others_spin || facts.makes_others_spin;
    own.idle_searches = std::min(own.idle_searches, facts.idle_searches);
  }
  if (std::exchange(drawing, other.drawing) != other.drawing) kept = {};
  kept.join(other.kept);
  used_seeds = std::max(used_seeds, other.used_seeds);
}

bool has_corpus_file(const std::filesystem::path& directory) {
  std::error_code error;
  return std::filesystem::exists(directory / name_of_corpus_file, error);
}

absl::StatusOr<search_memory> read_corpus_file(const std::filesystem::path& directory) {
  const std::string path = directory / name_of_corpus_file;
  std::ifstream file{path};
  if (!file && errno == ENOENT) return search_memory{};
  if (!file) return sim::file_error("read", path, errno);
  try {
    return memory_in(json::parse(file));
  } catch (const std::exception&) {
    return absl::InvalidArgumentError(
        absl::StrCat(
            visible(path),
            " is damaged, or is no corpus of this version. Remove it, and the search begins anew"));
  }
}

absl::Status write_corpus_file(
    const search_memory& memory, const std::filesystem::path& directory) {
  const json j{
      {"format", corpus_format},
      {"drawing", memory.drawing},
      {"used_seeds", memory.used_seeds},
      {"skipped_seeds", memory.skipped_seeds},
      {"places", json_of_places(memory.places)},
      {"runs", memory.kept.runs()},
      {"features", memory.kept.seen()}};
  std::error_code error;
  std::filesystem::create_directories(directory, error);
  if (error) return sim::file_error("create the directory", directory, error.value());
  return sim::replace_file(
      directory / name_of_corpus_file, j.dump(-1, ' ', false, json::error_handler_t::replace));
}

}  // namespace atomix::testing
