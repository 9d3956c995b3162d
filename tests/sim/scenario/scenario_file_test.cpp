// SPDX-License-Identifier: Apache-2.0
// Files of scenarios: what cannot be run is refused with its field, and all that is drawn can
// be.
#include "actors/base/version.hpp"
#include "sim/run/scenario/scenario_reductions.hpp"
#include "sim/service/run/catalog_files.hpp"
#include "sim/service/scenario/drawn_scenario.hpp"
#include "sim/service/workload/catalog.hpp"

#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include <string>
#include <vector>

namespace atomix::sim::scenario_file_test {
namespace {

// In format 1.
constexpr const char* old_file = R"json({
  "format": 1,
  "check": "",
  "sentence": "",
  "bug": "",
  "seed": 450,
  "time_ns": 2000000000,
  "replicas": 3,
  "clients": 2,
  "election_ticks": 40,
  "heartbeat_ticks": 8,
  "append_bytes_max": 1048576,
  "inflight_bytes_max": 8388608,
  "cache_bytes_max": 67108864,
  "session_timeout_ms": 5000,
  "drift_ppm": 1000,
  "disks_lie": false,
  "delay_ns": 1000000,
  "delay_tail_ns": 0,
  "lost_ppm": 0,
  "repeated_ppm": 0,
  "reordered_ppm": 0,
  "corrupt_ppm": 0,
  "calm_noise": true,
  "faults": [
    {"kind":"killed","start_ns":1000000000,"duration_ns":324000000,"target":9,"group":2,"detail":19}
  ],
  "calls": [
    {"at_ns":900000000,"client":1,"program":"counter","word":12806329339772874914}
  ]
}
)json";

std::string with(std::string text, const std::string& from, const std::string& to) {
  const auto at = text.find(from);
  EXPECT_NE(at, std::string::npos) << from;
  return text.replace(at, from.size(), to);
}

struct row {
  std::string from, to, said;
};

const row refused[] = {
    {"\"seed\": 450", "\"seed\": 18446744073709551616", "seed is 1.8446744073709552e+19; it must"},
    {"\"seed\": 450", "\"seed\": \"450\"", "seed is \"450\"; it must be a whole number from 0 to"},
    {"\"seed\": 450,", "", "seed is missing"},
    {"\"seed\": 450", "\"seed\": 1, \"seed\": 2", "seed is there twice"},
    {"\"seed\": 450",
     "\"seed\": 450, \"segment_bytes\": 1",
     "segment_bytes is 1; it must be a whole "
     "number from 4096 to 1073741824"},
    {"\"seed\": 450", "\"seed\": 450, \"segment_byte\": 4096", "segment_byte is not a field"},
    {"\"time_ns\": 2000000000", "\"time_ns\": 1e300", "time_ns is 1e+300"},
    {"\"replicas\": 3", "\"replicas\": 0", "replicas is 0; it must be a whole number from 1 to 9"},
    {"\"clients\": 2", "\"clients\": 4294967297", "clients is 4294967297"},
    {"\"election_ticks\": 40", "\"election_ticks\": 15", "at least twice heartbeat_ticks"},
    {"\"drift_ppm\": 1000",
     "\"drift_ppm\": -1",
     "drift_ppm is -1; it must be a whole number from 0"},
    {"\"drift_ppm\": 1000", "\"drift_ppm\": 0.5", "drift_ppm is 0.5"},
    {"\"drift_ppm\": 1000", "\"drift_ppm\": null", "drift_ppm is null"},
    {"\"drift_ppm\": 1000",
     "\"drift_ppm\": NaN",
     "in '\"drift_ppm\": NaN,'; "
     "drift_ppm must be a whole number from 0 to"},
    {"\"disks_lie\": false", "\"disks_lie\": 0", "disks_lie is 0; it must be true or false"},
    {"\"calm_noise\": true", "\"calm_noise\": true, \"core\": 1", "core is 1; it must be a number"},
    {"\"kind\":\"killed\"", "\"kind\":\"eaten\"", "faults[0].kind is \"eaten\"; it must be one of"},
    {"\"kind\":\"killed\"", "\"kind\":\"all\"", "faults[0].kind is \"all\""},
    {"\"target\":9", "\"target\":-9", "faults[0].target is -9"},
    {"\"target\":9", "\"target\":1000", "faults[0].target is 1000"},
    {"\"detail\":19", "\"detail\":64", "faults[0].detail is 64"},
    {"\"detail\":19",
     "\"detail\":19,\"aim\":\"moon\"",
     "faults[0].aim is \"moon\"; it must be one of"},
    {"\"detail\":19", "\"detail\":19,\"probe\":\"rain\"", "faults[0].probe is \"rain\""},
    {"\"detail\":19", "\"detail\":19,\"probe\":\"log-cut\"", "faults[0].skip is missing"},
    {",\"detail\":19", "", "faults[0].detail is missing"},
    {"\"program\":\"counter\"", "\"program\":\"stack\"", "calls[0].program is \"stack\""},
    {"\"client\":1", "\"client\":2", "calls[0].client is 2; it must be less than"},
    {"\"calls\": [", "\"calls\": 7, \"x\": [", "calls is 7; it must be a list"},
    {"{\"kind\"", "7, {\"kind\"", "faults[0] is 7; it must be an object"},
    {"\"format\": 1", "\"format\": 3", "format is 3"},
    {"\"format\": 1", "\"format\": 2", "faults[0].kind is \"killed\""},
    {"\"format\": 1", "\"format\": 2, \"scrub_ms\": 0", "scrub_ms is 0"},
    {"\"seed\": 450", "\"seed\": 450, \"disk_model\": 3", "it must be one of posix, ext4"},
    {"  ]\n}", "  ]\n} ]", "line 31, column 3"},
    {"  ]\n}", "  ]\n", "(the end)"},
};

TEST(scenario_file, that_cannot_be_run_is_refused_with_its_field) {
  ASSERT_TRUE(parse_repro(old_file).ok()) << parse_repro(old_file).status();
  for (const row& r : refused) {
    const auto found = parse_repro(with(old_file, r.from, r.to));
    ASSERT_TRUE(absl::IsInvalidArgument(found.status())) << r.to;
    const std::string said{found.status().message()};
    EXPECT_NE(said.find(r.said), std::string::npos) << r.to << ": " << said;
  }
  for (const char* inside : {"", "1"})
    EXPECT_FALSE(
        parse_repro(std::string(1'000'000, '[') + inside + std::string(1'000'000, ']')).ok());
  EXPECT_FALSE(parse_repro("").ok());
}

TEST(scenario_file, holds_only_what_differs_from_the_defaults) {
  scenario s = cluster_scenario();
  cluster_of(s).disks = disk_model::ext4;
  cluster_of(s).finish = finish_never;
  cluster_of(s).scripted_drill = drill_of_reads;
  const nlohmann::json expected{
      {"format", 2},
      {"version", version},
      {"seed", 1},
      {"time_ns", 0},
      {"replicas", 5},
      {"clients", 3},
      {"disk_model", "ext4"},
      {"finish", "never"},
      {"scripted_drill", "reads"},
      {"faults", nlohmann::json::array()},
      {"calls", nlohmann::json::array()}};
  const std::string text = to_json({s, "", "", ""});
  EXPECT_EQ(nlohmann::json::parse(text), expected);
  EXPECT_EQ(note_on_version(parse_repro(text).value()), "");
}

TEST(scenario_file, of_format_1_gets_the_rules_of_today) {
  const std::string switches = R"("scrub_ms": 0, "member_checks": 0, "guest_kernel": 0,
      "disk_model": 0, "scripted_drill": 7, "finish": 1, "seed")";
  const auto read = parse_repro(with(with(old_file, "\"seed\"", switches), "counter", "solo"));
  ASSERT_TRUE(read.ok()) << read.status();
  const cluster_options& cluster = cluster_of(read->what);
  EXPECT_EQ(cluster.scrub_ms, cluster_options{}.scrub_ms);
  EXPECT_EQ(cluster.disks, disk_model::posix);
  EXPECT_EQ(cluster.scripted_drill, 0U);
  EXPECT_EQ(cluster.finish, finish_after_faults);
  EXPECT_EQ(catalog().programs.at(read->what.calls.at(0).program), "various");
  EXPECT_NE(note_on_version(*read).find("written by version 0.13.0 or earlier"), std::string::npos);
}

TEST(scenario_file, is_written_although_its_violation_quotes_binary_data) {
  repro failure = parse_repro(old_file).value();
  failure.sentence = "key \xff";
  EXPECT_EQ(parse_repro(to_json(failure)).value().sentence, "key \xef\xbf\xbd");
}

TEST(scenario_file, saved_by_windows_is_the_same) {
  std::string lines, utf16 = "\xff\xfe";
  for (const char* c = old_file; *c != '\0'; ++c) {
    lines += *c == '\n' ? std::string{"\r\n"} : std::string{*c};
    utf16 += {*c, '\0'};
  }
  const auto plain = parse_repro(old_file);
  for (const std::string& saved : {lines, "\xef\xbb\xbf" + lines, utf16}) {
    const auto read = parse_repro(saved);
    ASSERT_TRUE(read.ok()) << read.status();
    EXPECT_EQ(to_json(*read), to_json(*plain));
  }
  // Others write large numbers so.
  const auto read = parse_repro(with(old_file, "2000000000", "2e9"));
  ASSERT_TRUE(read.ok()) << read.status();
  EXPECT_EQ(read->what.time, 2 * second);
}

// What `--shrink` writes is one of these.
TEST(scenario_file, holds_any_drawn_or_shrunk_scenario) {
  const auto& kinds = all_fault_kinds();
  for (std::uint64_t seed = 1; seed <= 300; ++seed) {
    const std::size_t nodes = seed % 10;
    const std::size_t clients = seed / 10 % 10;
    const scenario drawn =
        draw_scenario({seed, 8 * second, nodes, clients, {kinds.begin(), kinds.end()}, false});
    std::vector<scenario> all = smaller_ones(drawn);
    all.resize(std::min<std::size_t>(all.size(), seed % 16 == 0 ? 40 : 0));
    all.push_back(drawn);
    for (const scenario& each : all) {
      const std::string text = to_json({each, "", "", ""});
      const auto read = parse_repro(text);
      ASSERT_TRUE(read.ok()) << seed << ": " << read.status();
      ASSERT_EQ(to_json(*read), text) << seed;
    }
  }
}

}  // namespace
}  // namespace atomix::sim::scenario_file_test
