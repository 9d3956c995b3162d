// SPDX-License-Identifier: Apache-2.0
#include "tools/sim/merge_command.hpp"

#include "command_line/verdict_codes.hpp"
#include "sim/testing/search/result_files.hpp"
#include "sim/testing/shards/merge.hpp"

#include <iostream>
#include <memory>

#include "tools/sim/sim_text.hpp"

namespace atomix::tools {
namespace {

int merge_command(testing::search_options files, const CLI::App& sim) {
  for (const CLI::Option* const each : sim.get_options()) {
    if (each->count() != 0) return refuse_sim(each->get_name() + " has no effect before merge");
  }
  if (const absl::Status fits = testing::prepare_result_files(files, {}); !fits.ok())
    return refuse_sim(fits);
  if (sim.get_subcommand("merge")->count("--corpus") != 0 && files.corpus.empty())
    return refuse_sim("--corpus needs a directory, and got an empty text");
  auto merged = testing::merge_shards(files.report);
  if (!merged.ok()) return refuse_sim(merged.status());
  if (!files.corpus.empty()) {
    merged->result.overall.sums.warnings.insert_range(
        testing::merge_corpora(files.report, files.corpus));
  }
  const testing::search_result& r = merged->result;
  files.name = merged->name;
  files.aims = merged->aims;
  if (r.ok()) std::cout << verdict_name(checker::verdict::valid) << "\n";
  std::cout << r.text();
  if (const absl::Status written = testing::write_result_files(r, files); !written.ok())
    return refuse_sim(std::string{written.message()}, exit_internal_error);
  std::cout << "report: " << files.report << "/index.html\n";
  return verdict_code(testing::verdict_of(r));
}

}  // namespace

void add_merge_command(CLI::App& sim, int& exit_code) {
  const auto files = std::make_shared<testing::search_options>();
  CLI::App* const merge = sim.add_subcommand(
      "merge", "Join the shards of a campaign into one verdict, and write DIR/index.html");
  merge->add_option("DIR", files->report, "The directory that the shards had as --out")->required();
  merge->add_option("--json", files->json_file, "Write the groups of failures to this file")
      ->type_name("FILE");
  merge->add_option("--junit", files->junit_file, "The same as JUnit XML")->type_name("FILE");
  merge->add_option("--corpus", files->corpus, "Add what the shards have learnt to this corpus")
      ->type_name("DIR");
  merge->callback([files, &sim, &exit_code] { exit_code = merge_command(*files, sim); });
}

}  // namespace atomix::tools
