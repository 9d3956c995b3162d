// SPDX-License-Identifier: Apache-2.0
// `atomix recover --data DIR`
#include "actors/admin/server_requests.hpp"
#include "actors/assembly/snapshot_backup.hpp"
#include "actors/recovery.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_format.h>
#include <absl/strings/substitute.h>

#include <map>
#include <memory>

#include "tools/cli/address_check.hpp"
#include "tools/cli/arguments.hpp"
#include "tools/cli/cluster/start_commands.hpp"
#include "tools/cli/commands.hpp"

namespace atomix::tools::recover_command {
namespace {

struct arguments : call_arguments {
  recovery_options options;
  bool accepts_loss = false;
  bool is_copy = false;
};

// Checks that no other member runs. It could form a second cluster, or have a longer log.
absl::Status check_stopped(const survivor& found, const arguments& a) {
  for (const auto& [name, address] : found.others) {
    const auto answer = actors::status_of(address, a.timeout);
    // A server that requires TLS refuses the question, which shows that it runs.
    if (answer.ok() ? answer->name != name : !absl::IsFailedPrecondition(answer.status())) continue;
    return absl::FailedPreconditionError(
        absl::StrFormat(
            "%s is running at %s. If a majority is left, no recovery is needed: "
            "start %s, and replace dead members with --replace. Otherwise stop all members first. "
            "If this directory is a copy, add --copy and --address.",
            name,
            address,
            found.name));
  }
  return absl::OkStatus();
}

// Members and clients of the original would keep calling the copy.
void warn_of_same_address(const survivor& found, const arguments& a) {
  std::map<std::string, std::string> members = found.others;
  members[found.name] = found.address;
  for (const auto& [name, address] : members) {
    if (address != a.options.address) continue;
    say(absl::StrFormat(
        "%s is also the address of %s in the original cluster. Use it only on a separate network.",
        address,
        name));
  }
}

absl::Status confirm(const survivor& found, const arguments& a) {
  if (a.is_copy) {
    warn_of_same_address(found, a);
  } else if (auto s = check_stopped(found, a); !s.ok()) {
    return s;
  }
  say(absl::StrFormat(
      "The log of %s ends with entry %d of term %d. "
      "Later writes will be lost, even if they were acknowledged. "
      "Writes that were never acknowledged may take effect. All sessions end. "
      "If several members survived, recover the one with the highest term, then the highest entry.",
      found.name,
      found.last_index,
      found.last_term));
  if (!found.damage.empty()) {
    say(absl::Substitute(
        "The log is damaged, and is used only up to the damage: $0 Its last usable entry counts "
        "when you compare members.",
        found.damage));
  }
  if (found.is_reserve) {
    say(found.name
        + " is a reserve, and lacks all writes since it became one. Prefer any other member.");
  }
  if (found.address.empty() && !a.is_copy) {
    say("This log is of format 1, and does not say where the other members are: "
        "make sure yourself that they are stopped.");
  }
  if (a.accepts_loss) return absl::OkStatus();
  return absl::CancelledError("Nothing was changed. To recover, add --accept-data-loss.");
}

int run(const arguments& a) {
  survivor member;
  const auto index = recover(a.options, [&](const survivor& found) {
    member = found;
    return confirm(found, a);
  });
  if (!index.ok()) return fail(index.status());
  print_record(a.output, {{"directory", a.options.directory}, {"index", *index}});
  const std::string& address = a.options.address.empty() ? member.address : a.options.address;
  // A copy must not call the members of its original.
  std::vector<std::string> others;
  for (const auto& [name, at] : member.others)
    if (!a.is_copy && at != address) others.push_back(absl::StrCat(name, "=", at));
  say_lines(
      absl::StrCat(
          member.name,
          " is now the only member of a new cluster. Recover ONE member only: each recovery makes "
          "a separate cluster. Never start the others with their old data directories. ",
          start_commands(
              {member.name,
               address,
               a.options.directory,
               member.cluster_name,
               member.missing_features,
               others})));
  return exit_ok;
}

}  // namespace

void add_to(CLI::App& app, int& exit_code) {
  const auto a = std::make_shared<arguments>();
  a->timeout = std::chrono::seconds{2};
  a->options.accept_damage = true;  // `confirm` asks for --accept-data-loss
  CLI::App* const verb = app.add_subcommand(
      "recover",
      "After a majority is lost for good: make a stopped member the only one of a new cluster.\n"
      "Says what may be lost, and changes nothing without --accept-data-loss");
  verb->add_option("--data", a->options.directory, "Data directory of the surviving member")
      ->required()
      ->check(must_be::not_empty())
      ->option_text("DIR");
  verb->add_flag("--accept-data-loss", a->accepts_loss, "Recover, although writes may be lost");
  CLI::Option* const address =
      verb->add_option("--address", a->options.address, "Where others reach it from now on")
          ->type_name("HOST:PORT")
          ->check(must_be::address());
  verb->add_flag(
          "--copy",
          a->is_copy,
          "The directory is a copy, and the original cluster may run: no member is asked")
      ->needs(address);
  verb->add_option(
          "--above",
          a->options.above,
          "The log begins behind this number at least, if clocks were wrong")
      ->check(must_be::number(0, actors::first_index_max - 1));
  add_duration(*verb, "--timeout", a->timeout, "Wait this long for each of the other members");
  add_output(*verb, a->output);
  verb->callback([a, &exit_code] { exit_code = check_output(run(*a)); });
}

}  // namespace atomix::tools::recover_command
