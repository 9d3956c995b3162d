// SPDX-License-Identifier: Apache-2.0
/// \file The verbs of a resource type: `atomix TYPE VERB NAME ...`. This header does not include
/// CLI11, which is slow to compile.
#pragma once

#include "command_line/text_checks.hpp"

#include "resources/handle/handle.hpp"

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "tools/cli/commands.hpp"
#include "tools/cli/follow.hpp"

namespace atomix::tools {

/// What the verbs of many types take. A type with other options derives from it.
struct verb_arguments : follow_arguments {
  std::string value;
  std::chrono::milliseconds ttl{0};
  consistency level = consistency::atomic;
  bool deletes_if_held = false;
  std::vector<std::string> command;
  std::vector<std::function<std::string()>> rules;  ///< see `takes::rule`
};

inline constexpr const char* force_deletion_help =
    "Delete it even if it is held. The holder may go on working beside the next one";

/// Adds one option to a verb.
using verb_option = std::function<void(CLI::App& verb, verb_arguments& into)>;
using verb_options = std::vector<verb_option>;

namespace takes {

/// Adds `VALUE`, `--stdin` and `--file`, for a value of at most `value_bytes_max`.
[[nodiscard]] verb_option value(const char* description);
/// Like `value`, but with a higher limit. For a text that is not sent as it is.
[[nodiscard]] verb_option document(const char* description);
void ttl(CLI::App& verb, verb_arguments& into);
/// Adds `--consistency` and `--read-from`.
void level(CLI::App& verb, verb_arguments& into);
void no_header(CLI::App& verb, verb_arguments& into);
/// Adds `--count` and `--resume`.
void follow_options(CLI::App& verb, verb_arguments& into);
/// Adds `COMMAND...`, which takes all remaining words. It must be the last positional argument.
void command(CLI::App& verb, verb_arguments& into);
/// Makes exit code 1 mean the answer "no", and gives a failed call another code.
void no_as_answer(CLI::App& verb, verb_arguments& into);
/// Makes the verb continue in a new session after an outage.
void new_sessions(CLI::App& verb, verb_arguments& into);

struct style {
  bool is_required = false;
  bool shows_default = false;
  const char* type_name = nullptr;     ///< null: CLI11's default
  std::vector<std::string> choices{};  ///< for a string; empty: any text
  text_check check{};                  ///< empty: any value of its type
};
/// The variable that an option sets. A `bool` is a flag. An optional duration is "for ever" by
/// default.
using target = std::variant<
    bool*,
    std::int64_t*,
    std::uint64_t*,
    std::string*,
    std::optional<std::string>*,
    std::chrono::milliseconds*,
    std::optional<std::chrono::milliseconds>*>;
using target_in = std::function<target(verb_arguments&)>;
[[nodiscard]] verb_option option(
    const char* name, const target_in& into, const char* description, const style& how);

/// `name` is `--flag`, or `NAME` for a positional argument.
template <class T, class Arguments>
[[nodiscard]] verb_option option(
    const char* name, T Arguments::* into, const char* description, const style& how = {}) {
  const auto field = [into](verb_arguments& all) -> target {
    return &(static_cast<Arguments&>(all).*into);
  };
  return option(name, target_in{field}, description, how);
}
template <class T, class Arguments>
[[nodiscard]] verb_option required(
    const char* name, T Arguments::* into, const char* description, const text_check& check = {}) {
  return option(name, into, description, {.is_required = true, .check = check});
}

/// Adds a check of several arguments, which runs before a session is opened. `complaint` returns
/// what is wrong; empty if nothing is.
template <class Arguments>
[[nodiscard]] verb_option rule(std::string (*complaint)(const Arguments&)) {
  return [complaint](CLI::App& /*verb*/, verb_arguments& all) {
    all.rules.emplace_back([complaint, &all] { return complaint(static_cast<Arguments&>(all)); });
  };
}

}  // namespace takes

/// The part of `resource_verbs` that does not depend on the type.
class verb_list {
 public:
  /// Adds the command `type` to `app`. The verb that runs sets `exit_code`.
  verb_list(CLI::App& app, int& exit_code, const char* type, const char* description);
  /// Adds a group of verbs: `atomix TYPE GROUP VERB NAME ...`.
  verb_list(const verb_list& parent, const char* group, const char* description)
      : verb_list(parent.noun_, parent.exit_code_, group, description) {}

 protected:
  void add_verb(
      const char* name,
      const char* description,
      const verb_options& options,
      const std::shared_ptr<verb_arguments>& into,
      std::function<int()> run);

 private:
  CLI::App& noun_;
  int& exit_code_;
};

/// Help lists verbs and options in the order in which they are added.
template <class Handle, class Arguments = verb_arguments>
class resource_verbs : public verb_list {
 public:
  using verb_list::verb_list;

  /// `call` gets the handle in a new session, and returns the exit code.
  void add(
      const char* name,
      const char* description,
      const verb_options& options,
      int (*call)(const Handle&, const Arguments&)) {
    const auto a = std::make_shared<Arguments>();
    add_verb(name, description, options, a, [a, call] {
      return with_client(*a, [&](const client& c) { return call(c.get<Handle>(a->name), *a); });
    });
  }
  /// Like `add`, for a verb that also needs the client.
  void add_with_client(
      const char* name,
      const char* description,
      const verb_options& options,
      int (*call)(const client&, const Arguments&)) {
    const auto a = std::make_shared<Arguments>();
    add_verb(name, description, options, a, [a, call] {
      return with_client(*a, [&](const client& c) { return call(c, *a); });
    });
  }
  /// `run` opens its own session, for example to handle signals.
  void add_program(
      const char* name,
      const char* description,
      const verb_options& options,
      int (*run)(const Arguments&)) {
    const auto a = std::make_shared<Arguments>();
    add_verb(name, description, options, a, [a, run] { return run(*a); });
  }
  /// Adds a verb that prints events until a signal or `--count` ends it.
  void add_follow(
      const char* name,
      const char* description,
      subscription (*subscribe)(const Handle&, const Arguments&, const line_sink& print),
      verb_options options = {}) {
    const auto a = std::make_shared<Arguments>();
    options.emplace_back(takes::follow_options);
    add_verb(name, description, options, a, [a, subscribe] {
      return follow(*a, [&](const client& c, const line_sink& print) {
        return subscribe(c.get<Handle>(a->name), *a, print);
      });
    });
  }
  void add_delete() {
    add("delete", "Delete the resource with its listeners", {}, [](auto& resource, auto& a) {
      return finish(a, resource.destroy());
    });
  }
  /// `add_delete` for a type that has holders.
  void add_delete_unless_held() {
    add("delete",
        "Delete the resource with its listeners, unless it is held",
        {takes::option("--force", &verb_arguments::deletes_if_held, force_deletion_help)},
        [](auto& resource, auto& a) {
          return finish(a, a.deletes_if_held ? resource.force_destroy() : resource.destroy());
        });
  }
};

}  // namespace atomix::tools
