// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/base/command_words.hpp"

#include "sim/world/record/escape.hpp"

#include <absl/strings/ascii.h>
#include <absl/strings/str_cat.h>

#include <algorithm>
#include <array>
#include <optional>
#include <utility>

namespace atomix::guest {

namespace {

bool is_one_of(char c, std::string_view all) {
  return all.contains(c);
}

bool is_part_of_name(char c) {
  return c == '_' || absl::ascii_isalnum(static_cast<unsigned char>(c));
}

bool is_set_by_shells(std::string_view name) {
  constexpr std::array names{"PPID", "IFS", "RANDOM", "SECONDS", "UID", "EUID", "BASHPID"};
  return !is_name_for_shells(name) || std::ranges::contains(names, name);
}

class word_splitter {
 public:
  word_splitter(std::string_view command, const std::vector<std::string>& environment)
      : rest_(command.substr(0, command.find_last_not_of(" \t\n") + 1)), environment_(environment) {
    rest_.remove_prefix(std::min(rest_.size(), rest_.find_first_not_of(" \t\n")));
  }

  absl::StatusOr<std::vector<std::string>> split() {
    while (!rest_.empty()) {
      const char c = take();
      if (read(c)) continue;
      return absl::InvalidArgumentError(
          c == '\n' ? "a second line" : absl::StrCat("the character ", std::string(1, c)));
    }
    if (quote_ != '\0') return absl::InvalidArgumentError("a quote that does not end");
    end_word();
    return words_;
  }

  /// Whether a shell might have found a pattern, a comment, a home or a variable of its own.
  [[nodiscard]] bool may_differ_from_shell() const { return may_differ_; }

 private:
  char take() {
    const char first = rest_.front();
    rest_.remove_prefix(1);
    return first;
  }
  void add(char c) { word_ = word_.value_or("") + c; }
  void end_word() {
    if (word_) words_.push_back(*std::exchange(word_, std::nullopt));
  }
  void add_or_split(char c) {
    if (quote_ == '\0' && is_one_of(c, " \t\n")) return end_word();
    add(c);
  }

  // These return false for what needs a shell.
  bool read(char c) {
    if (is_one_of(c, "'\"") && (quote_ == '\0' || quote_ == c)) {
      quote_ = quote_ == c ? '\0' : c;
      word_ = word_.value_or("");
      return true;
    }
    if (quote_ != '\'' && c == '\\') return read_escape();
    if (quote_ != '\'' && c == '$') return read_variable();
    if ((quote_ == '\0' && is_one_of(c, "|&;<>()*?\n")) || (quote_ != '\'' && c == '`'))
      return false;
    if (quote_ == '\0' && is_one_of(c, word_ ? "[{" : "[{#~")) may_differ_ = true;
    add_or_split(c);
    return true;
  }

  bool read_escape() {
    if (rest_.empty()) return false;
    const char next = take();
    if (quote_ == '"' && !is_one_of(next, "$`\"\\\n")) add('\\');
    if (next != '\n') add(next);
    return true;
  }

  bool read_variable() {
    const bool has_braces = rest_.starts_with('{');
    if (has_braces) take();
    std::string name;
    while (!rest_.empty() && is_part_of_name(rest_.front()))
      name += take();
    if (name.empty() || (has_braces && (rest_.empty() || take() != '}'))) return false;
    if (is_set_by_shells(name)) may_differ_ = true;
    for (const char c : value_in(environment_, name))
      add_or_split(c);
    return true;
  }

  std::string_view rest_;
  const std::vector<std::string>& environment_;
  std::vector<std::string> words_;
  std::optional<std::string> word_;
  char quote_ = '\0';
  bool may_differ_ = false;
};

}  // namespace

std::string value_in(const std::vector<std::string>& environment, std::string_view name) {
  const std::string start = std::string{name} + "=";
  for (const std::string& each : environment)
    if (each.starts_with(start)) return each.substr(start.size());
  return {};
}

absl::StatusOr<std::vector<std::string>> words_of_command(
    std::string_view command, const std::vector<std::string>& environment) {
  auto words = word_splitter{command, environment}.split();
  if (!words.ok() || words->empty()) return words;
  if (words->front().find('=') != std::string::npos)
    return absl::InvalidArgumentError("an assignment: use the key environment");
  if (words->front() == "exec") words->erase(words->begin());
  return words;
}

bool is_plain_exec(std::string_view command) {
  const std::vector<std::string> no_variables;
  word_splitter splitter{command, no_variables};
  const auto words = splitter.split();
  return words.ok() && !words->empty() && words->front() == "exec"
         && !splitter.may_differ_from_shell();
}

std::string text_of_words(std::span<const std::string> words) {
  std::string text;
  for (const std::string& each : words)
    absl::StrAppend(&text, " ", sim::shell_word(each));
  return text;
}

std::string command_of_health_test(std::span<const std::string> test) {
  if (test.empty()) return {};
  if (test.front() == "NONE") return "none";
  return (test.front() == "CMD" ? "exec" : "exec /bin/sh -c") + text_of_words(test.subspan(1));
}

bool is_name_for_shells(std::string_view name) {
  return !name.empty() && !absl::ascii_isdigit(static_cast<unsigned char>(name.front()))
         && std::ranges::all_of(name, is_part_of_name);
}

}  // namespace atomix::guest
