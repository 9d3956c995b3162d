// SPDX-License-Identifier: Apache-2.0
// `atomix quota show` and `atomix quota set SIZE`.
#include "actors/base/escaped_text.hpp"
#include "actors/config/quantities.hpp"
#include "actors/rules/space_rules.hpp"

#include <memory>
#include <string>

#include "tools/cli/administered.hpp"
#include "tools/cli/arguments.hpp"
#include "tools/cli/commands.hpp"

namespace atomix::tools::quota_command {
namespace {

struct arguments : call_arguments {
  std::string size;
};

int show_quota(const arguments& a) {
  const auto leader = leader_of(a);
  if (!leader.ok()) return fail(leader.status());
  const member_status& s = leader->status;
  const std::vector<record> lines{
      {{"quota_bytes", s.quota_bytes == 0 ? field::datum{} : field::datum{s.quota_bytes}},
       {"snapshot_bytes", s.snapshot_bytes},
       {"takes_data", s.refuses_data.empty()}}};
  print_table(a.output, keys_of(lines.front()), lines);
  if (!s.refuses_data.empty()) say(actors::escaped(s.refuses_data, actors::sentence_bytes_max));
  return exit_ok;
}

int set_quota(const arguments& a) {
  const std::uint64_t bytes = a.size == "none" ? 0 : parse_size(a.size).value();
  return show(a, administration_of(a).set_quota(bytes));
}

std::string check_size(const std::string& text) {
  const absl::StatusOr<std::uint64_t> bytes = parse_size(text);
  if (text == "none") return {};
  if (!bytes.ok()) return std::string{bytes.status().message()};
  if (*bytes == 0) return "write 'none' for no quota";
  return *bytes < actors::quota_bytes_min ? "a quota is at least 64 KiB" : "";
}

}  // namespace

void add_to(CLI::App& app, int& exit_code) {
  CLI::App& noun = add_noun(app, "quota", "How large the state of the cluster may become");
  const auto a = std::make_shared<arguments>();
  CLI::App& show_verb = *noun.add_subcommand(
      "show", "Print the quota, the size of the newest snapshot, and whether data is accepted");
  add_request_options(show_verb, *a);
  add_no_header(show_verb, a->output);
  on_request(show_verb, a, exit_code, show_quota);
  CLI::App& set_verb = *noun.add_subcommand(
      "set", "Refuse commands that add data while a snapshot is larger than this. May be repeated");
  set_verb.add_option("SIZE", a->size, "At least 64KiB, such as 500MiB or 2GiB; or none")
      ->required()
      ->check(check_size);
  add_request_options(set_verb, *a);
  on_request(set_verb, a, exit_code, set_quota);
}

}  // namespace atomix::tools::quota_command
