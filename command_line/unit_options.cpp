// SPDX-License-Identifier: Apache-2.0
#include "command_line/unit_options.hpp"

#include "actors/config/quantities.hpp"

namespace atomix {
namespace {

// Returns the error message for a CLI11 validator; empty if there is no error.
template <class T>
std::string complaint_of(const absl::StatusOr<T>& parsed) {
  return parsed.ok() ? std::string{} : std::string(parsed.status().message());
}

}  // namespace

CLI::Option* add_duration(
    CLI::App& app,
    const std::string& flag,
    std::chrono::milliseconds& into,
    const std::string& description) {
  CLI::Option* option = app.add_option_function<std::string>(
      flag, [&into](const std::string& text) { into = parse_duration(text).value(); }, description);
  return option->type_name("DURATION")
      ->default_str(format_duration(into))
      ->check([](const std::string& t) { return complaint_of(parse_duration(t)); });
}

CLI::Option* add_size(
    CLI::App& app, const std::string& flag, std::uint64_t& into, const std::string& description) {
  CLI::Option* option = app.add_option_function<std::string>(
      flag, [&into](const std::string& text) { into = parse_size(text).value(); }, description);
  return option->type_name("SIZE")->default_str(size_text(into))->check([](const std::string& t) {
    return complaint_of(parse_size(t));
  });
}

}  // namespace atomix
