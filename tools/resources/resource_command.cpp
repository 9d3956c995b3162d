// SPDX-License-Identifier: Apache-2.0
// `atomix resource list|delete|prune`: what all types have in common.
#include "actors/rules/features.hpp"

#include "resources/barrier/barrier.hpp"
#include "resources/election/election.hpp"
#include "resources/handle/handle.hpp"
#include "resources/lock/lock.hpp"
#include "resources/semaphore/semaphore.hpp"
#include "resources/shared_lock/shared_lock.hpp"
#include "resources/topic/topic.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/substitute.h>

#include <cstdint>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "tools/cli/arguments.hpp"
#include "tools/cli/commands.hpp"
#include "tools/cli/members.hpp"
#include "tools/cli/read_in_parts.hpp"
#include "tools/resources/verb_output.hpp"

namespace atomix::tools::resource_command {
namespace {

// A handle for a resource whose type is only known at run time.
class any_resource : public handle {
 public:
  any_resource(const client& c, const resource_name& resource)
      : handle(c.session(), resource.name, resource.type) {}
};

int list(const client& c, const call_arguments& a) {
  const auto read_part = [&](const resource_name* behind, std::size_t count) {
    return await(c.resources_after(behind == nullptr ? "" : behind->name, count), a.timeout);
  };
  const auto all =
      read_in_parts<resource_name>(read_part, [](const resource_name& r) { return r.name.size(); });
  return show_table(a, all, {"name", "type"}, [](auto& r) { return table_row{r.name, r.type}; });
}

int remove(const client& c, const call_arguments& a) {
  const auto first = await(c.resources_after("", 1, a.name), a.timeout);
  if (!first.ok()) return show(a, first.status());
  if (!first->empty() && first->front().name == a.name)
    return finish(a, any_resource{c, first->front()}.destroy());
  say(absl::StrCat("There is no resource '", a.name, "'; see `atomix resource list`."));
  return exit_no;
}

std::optional<future<bool>> prune_one(const client& c, const resource_name& resource) {
  const auto& [name, type] = resource;
  if (type == lock::type_name) return c.get<lock>(name).prune();
  if (type == shared_lock::type_name) return c.get<shared_lock>(name).prune();
  if (type == election::type_name) return c.get<election>(name).prune();
  if (type == topic<>::type_name) return c.get<topic<>>(name).prune();
  if (type == semaphore::type_name) return c.get<semaphore>(name).prune();
  if (type == barrier::type_name) return c.get<barrier>(name).prune();
  return std::nullopt;
}

// Pruning came with version 1 of these types. A command of that version would turn it on, and the
// members could not go back to the older program.
absl::StatusOr<std::set<std::string>> types_that_await_an_upgrade(const call_arguments& a) {
  std::set<std::string> types;
  absl::Status asked = retry_for(a.timeout, [&] {
    const auto leader = find_leader(a.servers, a.timeout, a.tls, a.cluster);
    if (!leader.ok()) return leader.status();
    for (const std::string_view name :
         {lock::type_name,
          election::type_name,
          topic<>::type_name,
          semaphore::type_name,
          barrier::type_name}) {
      const std::string type{name};
      for (const pending_feature& each : leader->status.pending_features)
        if (each.name == actors::feature_of_version(type, 1)) types.insert(type);
    }
    return absl::OkStatus();
  });
  if (!asked.ok()) return asked;
  return types;
}

class pruner {
 public:
  pruner(const client& c, const call_arguments& a, std::set<std::string> skipped_types)
      : client_(c), arguments_(a), skipped_types_(std::move(skipped_types)) {}

  absl::Status prune(const std::vector<resource_name>& part) {
    std::vector<std::pair<std::string, future<bool>>> calls;
    for (const resource_name& each : part) {
      if (skipped_types_.contains(each.type)) {
        report_skipped(each.type);
      } else if (auto call = prune_one(client_, each)) {
        calls.emplace_back(each.type, *std::move(call));
      }
    }
    absl::Status
        first_error;  // the other calls may have removed their resources, so all are counted
    for (const auto& [type, call] : calls) {
      const absl::StatusOr<bool> is_gone = await(call, arguments_.timeout);
      removed_ += is_gone.value_or(false) ? 1U : 0U;
      // A cluster that can prune the other types may not know these.
      const bool may_be_unknown = type == semaphore::type_name || type == barrier::type_name;
      if (may_be_unknown && absl::IsInvalidArgument(is_gone.status())) {
        report_skipped(type);
      } else if (!is_gone.ok() && !absl::IsFailedPrecondition(is_gone.status())) {
        first_error.Update(is_gone.status());  // otherwise the name has another type by now
        if (!absl::IsPermissionDenied(is_gone.status())) break;
      }
    }
    return first_error;
  }
  [[nodiscard]] std::uint64_t removed() const { return removed_; }

 private:
  void report_skipped(const std::string& type) {
    if (!reported_types_.insert(type).second) return;
    say(absl::Substitute(
        "Resources of the type $0 stay. To prune them, upgrade all members, and then use: atomix "
        "upgrade finish",
        type));
  }

  const client& client_;
  const call_arguments& arguments_;
  const std::set<std::string> skipped_types_;
  std::set<std::string> reported_types_;
  std::uint64_t removed_ = 0;
};

int prune(const client& c, const call_arguments& a) {
  constexpr std::size_t at_once = 1'000;
  auto skipped_types = types_that_await_an_upgrade(a);
  if (!skipped_types.ok()) return show(a, skipped_types.status());
  pruner work{c, a, *std::move(skipped_types)};
  for (std::string after;;) {
    const auto part = await(c.resources_after(after, at_once, a.name), a.timeout);
    if (part.ok() && part->empty()) return show(a, absl::StatusOr<std::uint64_t>{work.removed()});
    if (const absl::Status done = part.ok() ? work.prune(*part) : part.status(); !done.ok()) {
      if (work.removed() != 0)
        say(absl::StrCat("Removed ", work.removed(), " so far. The command may be repeated."));
      return show(a, done);
    }
    after = part->back().name;
  }
}

}  // namespace

void add_to(CLI::App& app, int& exit_code) {
  CLI::App& noun = add_noun(app, "resource", "All resources, whatever their type");
  const auto listing = std::make_shared<call_arguments>();
  CLI::App& list_verb =
      add_question(noun, "list", "Print the names of all resources with their types", *listing);
  add_no_header(list_verb, listing->output);
  on_call<call_arguments>(list_verb, listing, exit_code, list);
  const auto removal = std::make_shared<call_arguments>();
  removal->failed = exit_no_answer;
  CLI::App& delete_verb = add_verb(
      noun,
      "delete",
      "Delete a resource of any type with its listeners; exit code 1 if there is none. Locks and\n"
      "elections are lost to those who hold them",
      *removal);
  on_call<call_arguments>(delete_verb, removal, exit_code, remove);
  const auto pruning = std::make_shared<call_arguments>();
  CLI::App& prune_verb = add_question(
      noun,
      "prune",
      "Remove the locks, semaphores, barriers, elections and topics that nobody holds, waits for\n"
      "or listens to, and that keep no total or count; print how many",
      *pruning);
  prune_verb.add_option("PREFIX", pruning->name, "Only names that begin with this");
  on_call<call_arguments>(prune_verb, pruning, exit_code, prune);
}

}  // namespace atomix::tools::resource_command
