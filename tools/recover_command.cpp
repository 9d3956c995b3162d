// SPDX-License-Identifier: Apache-2.0
// `atomix recover --data DIR`
#include "actors/recovery.hpp"

#include <absl/strings/str_cat.h>

#include <memory>

#include "tools/arguments.hpp"
#include "tools/commands.hpp"

namespace atomix::tools::recover_command {
namespace {

struct arguments : call_arguments {
  recovery_options options;
  bool accepts_loss = false;
};

// Members that are left could form a second cluster, or have a longer log.
absl::Status check_stopped(const survivor& found, const arguments& a) {
  for (const auto& [name, address] : found.others) {
    const auto answer = client::status_of(address, a.timeout);
    // A server that requires TLS refuses the question, which shows that it runs.
    if (answer.ok() ? answer->name != name : !absl::IsFailedPrecondition(answer.status())) continue;
    return absl::FailedPreconditionError(absl::StrCat(
        name,
        " is running at ",
        address,
        ". If a majority is left, no recovery is needed: start ",
        found.name,
        ", and replace dead members with --replace. Otherwise stop all members first."));
  }
  return absl::OkStatus();
}

absl::Status confirm(const survivor& found, const arguments& a) {
  if (auto s = check_stopped(found, a); !s.ok()) return s;
  say(absl::StrCat(
      "The log of ",
      found.name,
      " ends with entry ",
      found.last_index,
      " of term ",
      found.last_term,
      ". Later writes will be lost, even if they were acknowledged. Writes that were never "
      "acknowledged may take effect. All sessions end. If several members survived, recover the "
      "one with the highest term, then the highest entry."));
  if (found.address.empty()) {
    say("This log is of format 1, and does not say where the other members are: make sure yourself "
        "that they are stopped.");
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
  say(absl::StrCat(
      member.name,
      " is now the only member of a new cluster. Start it as before. Others join it with --join "
      "and an empty data directory. Never start them with their old ones."));
  return exit_ok;
}

}  // namespace

void add_to(CLI::App& app, int& exit_code) {
  const auto a = std::make_shared<arguments>();
  a->timeout = std::chrono::seconds{2};
  CLI::App* const verb = app.add_subcommand(
      "recover",
      "After a majority is lost for good: make a stopped member the only one of a new cluster.\n"
      "Says what may be lost, and changes nothing without --accept-data-loss");
  verb->add_option("--data", a->options.directory, "Data directory of the surviving member")
      ->required()
      ->option_text("DIR");
  verb->add_flag("--accept-data-loss", a->accepts_loss, "Recover, although writes may be lost");
  verb->add_option(
          "--above",
          a->options.above,
          "The log begins behind this number at least, if clocks were wrong")
      ->type_name("NUMBER");
  add_duration(*verb, "--timeout", a->timeout, "Wait this long for each of the other members");
  add_output(*verb, a->output);
  verb->callback([a, &exit_code] { exit_code = check_output(run(*a)); });
}

}  // namespace atomix::tools::recover_command
