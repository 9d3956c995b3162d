// SPDX-License-Identifier: Apache-2.0
#include "tools/cli/resources/resource_verbs.hpp"

#include "actors/config/quantities.hpp"
#include "command_line/strict_arguments.hpp"

#include "resources/handle/resource_names.hpp"

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

#include "tools/cli/arguments.hpp"
#include "tools/cli/kept_arguments.hpp"
#include "tools/cli/value_argument.hpp"

namespace atomix::tools {
namespace takes {
namespace {

struct option_adder {
  CLI::App& verb;
  const char* name;
  const char* description;
  const std::vector<std::string>& choices;

  template <class T>
  CLI::Option* operator()(T* into) const {
    return verb.add_option(name, *into, description);
  }
  CLI::Option* operator()(bool* into) const { return verb.add_flag(name, *into, description); }
  CLI::Option* operator()(std::string* into) const {
    CLI::Option* added = verb.add_option(name, *into, description);
    return choices.empty() ? added : added->check(one_of(choices));
  }
  CLI::Option* operator()(std::chrono::milliseconds* into) const {
    return add_duration(verb, name, *into, description);
  }
  CLI::Option* operator()(std::optional<std::chrono::milliseconds>* into) const {
    const auto store = [into](const std::string& text) {
      *into = parse_duration(text).value();
    };
    return verb.add_option_function<std::string>(name, store, description)
        ->type_name("DURATION")
        ->default_str("for ever")
        ->check(
            [](const std::string& t) { return std::string(parse_duration(t).status().message()); });
  }
};

}  // namespace

verb_option option(
    const char* name, const target_in& into, const char* description, const style& how) {
  return [=](CLI::App& verb, verb_arguments& all) {
    CLI::Option* added = std::visit(option_adder{verb, name, description, how.choices}, into(all));
    if (how.check) added->check(how.check);
    if (how.is_required) added->required();
    if (how.shows_default) added->capture_default_str();
    if (how.type_name == nullptr) return;
    read_number_strictly(*added);
    added->type_name(how.type_name);
  };
}

verb_option value(const char* description) {
  return [description](CLI::App& verb, verb_arguments& into) {
    add_value(verb, into.value, description, value_bytes_max);
  };
}

verb_option document(const char* description) {
  return [description](CLI::App& verb, verb_arguments& into) {
    // JSON needs up to six bytes for one.
    add_value(verb, into.value, description, 8 * value_bytes_max);
  };
}

void ttl(CLI::App& verb, verb_arguments& into) {
  add_ttl(verb, into.ttl);
}

void level(CLI::App& verb, verb_arguments& into) {
  add_consistency(verb, into.level);
  verb.add_option(
          "--read-from", into.read_from, "Ask this member, and the leader only if it cannot answer")
      ->type_name("HOST:PORT");
}

void no_header(CLI::App& verb, verb_arguments& into) {
  add_no_header(verb, into.output);
}

void follow_options(CLI::App& verb, verb_arguments& into) {
  add_follow(verb, into);
}

void command(CLI::App& verb, verb_arguments& into) {
  verb.add_option(
          "COMMAND", into.command, "The program; all that follows are its arguments. No shell")
      ->required();
}

void no_as_answer(CLI::App& /*verb*/, verb_arguments& into) {
  into.failed = exit_no_answer;
}

void new_sessions(CLI::App& /*verb*/, verb_arguments& into) {
  into.reopen = true;
}

}  // namespace takes

namespace {

// The handles of these types restrict names. Those of the other types accept any bytes.
std::string complaint_about_name(const CLI::App& noun, const std::string& name) {
  constexpr std::array<std::string_view, 8> types{
      "bus", "group", "multimap", "queue", "set", "store", "tasks", "topic"};
  const CLI::App* const parent = noun.get_parent();
  if (parent->get_parent() != nullptr) return complaint_about_name(*parent, name);
  if (!std::ranges::contains(types, noun.get_name())) return {};
  const std::string wrong = must_be::text(resources::name_bytes_max)(name);
  return wrong.empty() ? wrong : "NAME: " + wrong;
}

int run_if_valid(const verb_arguments& a, const std::function<int()>& run) {
  for (const auto& rule : a.rules)
    if (const std::string wrong = rule(); !wrong.empty()) return refuse_usage(wrong);
  return run();
}

}  // namespace

verb_list::verb_list(CLI::App& app, int& exit_code, const char* type, const char* description)
    : noun_(add_noun(app, type, description)), exit_code_(exit_code) {}

void verb_list::add_verb(
    const char* name,
    const char* description,
    const verb_options& options,
    const std::shared_ptr<verb_arguments>& into,
    std::function<int()> run) {
  CLI::App& verb = tools::add_verb(noun_, name, description, *into);
  into->rules.emplace_back(
      [&noun = noun_, &given = into->name] { return complaint_about_name(noun, given); });
  for (const verb_option& add : options)
    add(verb, *into);
  const CLI::Option* command = verb.get_option_no_throw("COMMAND");
  verb.callback([into, command, &exit_code = exit_code_, run = std::move(run)] {
    if (command != nullptr) {
      // Use the raw arguments, because CLI11's conversion takes "{}" for an empty list.
      into->command.clear();
      for (const std::string& argument : command->results())
        into->command.push_back(without_mark(argument));
    }
    exit_code = run_if_valid(*into, run);
  });
}

}  // namespace atomix::tools
