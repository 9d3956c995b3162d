// SPDX-License-Identifier: Apache-2.0
#include "sim/testing/shards/merge.hpp"

#include "sim/testing/search/corpus_file.hpp"
#include "sim/testing/search/search_verdict.hpp"
#include "sim/testing/shards/shard_file.hpp"

#include "raft/base/visible_text.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>

#include <algorithm>
#include <cstdint>
#include <map>
#include <ranges>
#include <set>
#include <system_error>
#include <utility>
#include <vector>

namespace atomix::testing {
namespace {

constexpr const char* run_shard_again = "Run that shard again, with the same --out.";

void keep_common(std::vector<std::string>& common, const std::vector<std::string>& others) {
  std::erase_if(
      common, [&others](const auto& each) { return !std::ranges::contains(others, each); });
}

// The checksums of the files that guests have read, by path. Each role may have another file there.
std::map<std::string, std::set<std::string>> checksums_in(const totals& sums) {
  std::map<std::string, std::set<std::string>> all;
  for (const auto& [line, lives] : sums.host_files)
    all[line.substr(line.find(' ') + 1)].insert(line);
  return all;
}

// Returns the path of a file that has differed; empty if none has.
std::string differing_file(const totals& one, const totals& other) {
  const auto of_other = checksums_in(other);
  for (const auto& [path, checksums] : checksums_in(one)) {
    const auto found = of_other.find(path);
    if (found != of_other.end()
        && std::ranges::find_first_of(checksums, found->second) == checksums.end())
      return path;
  }
  return {};
}

class merger {
 public:
  void add(const std::filesystem::path& directory) {
    const std::string name = visible(directory.filename().string());
    absl::StatusOr<shard_record> read = read_shard_file(directory);
    if (!read.ok())
      return gaps_.push_back({absl::StrCat(name, " ", read.status().message()), run_shard_again});
    if (!read->has_ended) gaps_.push_back({name + " has not run to its end", run_shard_again});
    const std::uint64_t number = read->identity.part.number;
    if (numbers_.empty()) {
      first_name_ = name;
      all_ = *std::move(read);
    } else {
      compare_with_first(*read, name);
      add_to_first(*read);
    }
    numbers_.insert(number);
  }

  merged_shards take() && {
    add_gap_of_missing_shards();
    merged_shards merged{{std::move(all_.groups), {}, {all_.progress}}, all_.name, all_.aims};
    result& overall = merged.result.overall;
    overall.has_cluster = all_.has_cluster;
    overall.sums = static_cast<const tally&>(all_.sums);
    overall.sums.warnings.insert_range(all_.idle_patterns);
    overall.runs = all_.sums.runs;
    overall.inconclusive = all_.sums.inconclusive;
    if (!gaps_.empty()) {
      const sim::gap& first = gaps_.front();
      overall.found = finding{inconclusive_claim, first.reason, "the shards", {}, first.remedy};
    }
    for (const sim::gap& each : gaps_ | std::views::drop(1))
      overall.sums.warnings.insert(each.reason);
    sim::evidence seen = evidence_of(all_.sums);
    seen.asks_for_faults = all_.asks_for_faults;
    seen.idle_kinds = all_.idle_kinds;
    judge_search(merged.result, std::move(seen), {all_.aims, all_.sums.doubt, extent::campaign});
    return merged;
  }

 private:
  void compare_with_first(const shard_record& next, const std::string& name) {
    const std::string both = absl::StrCat(first_name_, " and ", name);
    if (next.identity.campaign != all_.identity.campaign
        || next.identity.part.count != all_.identity.part.count) {
      gaps_.push_back(
          {both + " differ in their options, their system, or their build of the simulator",
           "Give each campaign an empty directory, and all its shards the same command."});
    } else if (const std::string path = differing_file(all_.sums, next.sums); !path.empty()) {
      gaps_.push_back(
          {absl::StrCat(
               "the guests of ", name, " have read another ", visible(path), " than others"),
           "Give all shards the same build of your programs, for example as an image."});
    } else if (numbers_.contains(next.identity.part.number)) {
      gaps_.push_back({name + " is a copy of another shard", "Remove it."});
    }
  }

  void add_to_first(const shard_record& next) {
    all_.sums.add(next.sums);
    all_.asks_for_faults = all_.asks_for_faults || next.asks_for_faults;
    keep_common(all_.idle_kinds, next.idle_kinds);
    keep_common(all_.idle_patterns, next.idle_patterns);
    search_progress& at = all_.progress;
    at.real_time = std::max(at.real_time, next.progress.real_time);
    at.cpu_time += next.progress.cpu_time;
    at.runs += next.progress.runs;
    at.known_places = std::max(at.known_places, next.progress.known_places);
    at.hit_places = std::max(at.hit_places, next.progress.hit_places);
    at.kept_runs = std::max(at.kept_runs, next.progress.kept_runs);
    at.branches += next.progress.branches;
    for (const failure_group& each : next.groups)
      add_group(each);
  }

  // The example with the shortest scenario stands for all.
  void add_group(const failure_group& next) {
    const auto same = std::ranges::find_if(all_.groups, [&next](const failure_group& each) {
      return each.title == next.title && each.is_known == next.is_known;
    });
    if (same == all_.groups.end()) return all_.groups.push_back(next);
    same->runs += next.runs;
    for (const auto& [message, runs] : next.messages)
      same->messages[message] += runs;
    if (size_of_scenario(next) >= size_of_scenario(*same)) return;
    same->first = next.first;
    same->example = next.example;
  }

  // A missing file has the largest size.
  [[nodiscard]] static std::uintmax_t size_of_scenario(const failure_group& group) {
    std::error_code error;
    return std::filesystem::file_size(group.example.repro_file, error);
  }

  void add_gap_of_missing_shards() {
    constexpr std::size_t shown_max = 8;
    if (numbers_.empty()) {
      return gaps_.push_back(
          {"the directory has no shard", "Give the directory that the shards had as --out."});
    }
    std::vector<std::string> missing;
    const std::uint64_t count = all_.identity.part.count;
    for (std::uint64_t number = 1; number <= count && missing.size() < shown_max; ++number)
      if (!numbers_.contains(number)) missing.push_back(directory_of_shard({number, count}));
    if (missing.empty()) return;
    if (missing.size() == shown_max) missing.back() = "and perhaps more";
    gaps_.push_back(
        {"shards are missing: " + absl::StrJoin(missing, ", "),
         "Run them, or copy their directories here."});
  }

  shard_record all_;  // the first one, with the others added
  std::string first_name_;
  std::set<std::uint64_t> numbers_;
  std::vector<sim::gap> gaps_;
};

absl::StatusOr<std::set<std::filesystem::path>> shards_in(const std::filesystem::path& directory) {
  std::error_code error;
  std::set<std::filesystem::path> entries(
      std::filesystem::directory_iterator{directory, error}, {});
  if (error) {
    return absl::InvalidArgumentError(
        absl::StrCat("cannot read ", visible(directory.string()), ": ", error.message()));
  }
  std::erase_if(entries, [&error](const std::filesystem::path& each) {
    return !each.filename().string().starts_with("shard-")
           || !std::filesystem::is_directory(each, error);
  });
  return entries;
}

}  // namespace

absl::StatusOr<merged_shards> merge_shards(const std::filesystem::path& directory) {
  const auto shards = shards_in(directory);
  if (!shards.ok()) return shards.status();
  merger all;
  for (const std::filesystem::path& each : *shards)
    all.add(each);
  return std::move(all).take();
}

std::vector<std::string> merge_corpora(
    const std::filesystem::path& directory, const std::filesystem::path& corpus) {
  std::vector<std::string> problems;
  const auto keep_old = [&problems](const auto& why) {
    problems.push_back(absl::StrCat("the corpus is unchanged: ", why));
    return problems;
  };
  const absl::StatusOr<search_memory> old = read_corpus_file(corpus);
  if (!old.ok()) return keep_old(old.status().message());
  std::vector<search_memory> parts;
  for (const auto& each : shards_in(directory).value_or(std::set<std::filesystem::path>{})) {
    absl::StatusOr<search_memory> read = read_corpus_file(each);
    if (!read.ok()) problems.emplace_back(read.status().message());
    if (read.ok() && has_corpus_file(each)) parts.push_back(*std::move(read));
  }
  if (parts.empty()) return keep_old("no shard has one. Give the shards --corpus too");
  if (std::ranges::count(parts, parts.front().drawing, &search_memory::drawing)
      != std::ssize(parts))
    return keep_old("the shards have searched different systems");
  // A shard that began with the old corpus has all of it that still fits.
  const bool has_old = std::ranges::contains(parts, old->used_seeds, &search_memory::skipped_seeds);
  search_memory all = has_old ? search_memory{} : *old;
  for (const search_memory& each : parts)
    all.join(each);
  const absl::Status written = write_corpus_file(all, corpus);
  return written.ok() ? problems : keep_old(written.message());
}

}  // namespace atomix::testing
