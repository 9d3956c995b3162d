// SPDX-License-Identifier: Apache-2.0
#include "sim/service/run/catalog_files.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/substitute.h>

#include <algorithm>

namespace atomix::sim {
namespace {

constexpr char test_file[] = R"text(// SPDX-License-Identifier: Apache-2.0
// $0: $1
$2#include "sim/service/run/catalog_files.hpp"

#include <gtest/gtest.h>

namespace atomix::sim {
namespace {

constexpr const char* scenario_$3 = R"json($4)json";

TEST(regression, $3) {
  const auto found = parse_repro(scenario_$3);
  ASSERT_TRUE(found.ok()) << found.status();
$5  const run_report report = run(found->what, catalog_run());
$6  for (const violation& v : report.violations)
    ADD_FAILURE() << show_time(v.at) << " " << v.where << ": " << v.property << ": " << v.sentence;
}

}  // namespace
}  // namespace atomix::sim
)text";

}  // namespace

std::string to_test(const repro& r, const std::string& name) {
  std::string comment = r.sentence;
  std::ranges::replace(comment, '\n', ' ');
  const bool has_bug = !r.bug.empty();
  const std::string plant =
      absl::StrCat("  plant(find_bug(\"", r.bug, "\")->planted);  // without it this is green\n");
  return absl::Substitute(
      test_file,
      r.check,
      comment,
      has_bug ? "#include \"sim/service/run/bug_zoo.hpp\"\n" : "",
      name,
      to_json(r),
      has_bug ? plant : "",
      has_bug ? "  plant(bug::none);\n" : "");
}

}  // namespace atomix::sim
