// SPDX-License-Identifier: Apache-2.0
#include "tools/cli/arguments.hpp"

#include "actors/config/quantities.hpp"

#include "net/address.hpp"

#include "tools/cli/strict_arguments.hpp"

namespace atomix::tools {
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

void add_output(CLI::App& app, output_format& into) {
  add_choice<output_format>(
      app,
      "-o,--output",
      into,
      {{"table", output_format::table}, {"json", output_format::json}},
      "How to print: table or json")
      ->type_name("FORMAT");
}

void add_no_header(CLI::App& app, output_format& into) {
  const auto leave_out = [&into] {
    if (into == output_format::table) into = output_format::lines;
  };
  app.add_flag_callback(
      "--no-header", leave_out, "For pipes: only the lines, with a tab between their columns");
}

void add_tls(CLI::App& app, tls_options& into) {
  const auto file =
      [&app](const char* flag, const char* variable, std::string& path, const char* what) {
        app.add_option(flag, path, what)->type_name("FILE")->envname(variable);
      };
  file("--tls-cert", "ATOMIX_TLS_CERT", into.certificate, "Own certificate, PEM; turns TLS on");
  file("--tls-key", "ATOMIX_TLS_KEY", into.key, "Its private key");
  file("--tls-ca", "ATOMIX_TLS_CA", into.ca, "Certificate authorities to trust");
  file("--tls-crl", "ATOMIX_TLS_CRL", into.crl, "Their revocation lists");
  add_choice<std::optional<tls_mode>>(
      app,
      "--tls",
      into.mode,
      {{"require", tls_mode::require}, {"allow", tls_mode::allow}},
      "With --tls-cert: require (the default), or allow connections without TLS too")
      ->type_name("MODE")
      ->envname("ATOMIX_TLS");
}

void add_connect(CLI::App& app, call_arguments& into) {
  app.add_option("--connect", into.servers, "Addresses of members, at least one: HOST:PORT,...")
      ->type_name("SERVERS")
      ->envname("ATOMIX_CONNECT")
      ->capture_default_str()
      ->check([](const std::string& text) { return complaint_of(net::parse_addresses(text)); });
  add_tls(app, into.tls);
}

void add_cluster_name(CLI::App& app, call_arguments& into) {
  app.add_option(
         "--cluster-name", into.cluster, "Name of the cluster; servers of others are refused")
      ->type_name("NAME")
      ->envname("ATOMIX_CLUSTER_NAME");
}

void add_request_options(CLI::App& app, call_arguments& into, const std::string& timeout_help) {
  add_connect(app, into);
  add_duration(app, "--timeout", into.timeout, timeout_help)->check(must_be::positive_duration());
  add_output(app, into.output);
  add_cluster_name(app, into);
}

void add_consistency(CLI::App& app, consistency& into) {
  add_choice<consistency>(
      app,
      "--consistency",
      into,
      {{"atomic", consistency::atomic},
       {"sequential", consistency::sequential},
       {"local", consistency::local}},
      "Consistency of the answer: atomic, sequential or local")
      ->type_name("LEVEL");
}

CLI::Option* add_kind(CLI::App& app, const std::string& name, member_kind& into) {
  std::vector<std::pair<std::string, member_kind>> kinds;
  for (const auto kind : {member_kind::active, member_kind::passive, member_kind::reserve})
    kinds.emplace_back(to_string(kind), kind);
  const char* const help =
      "active: votes; passive: has all data and serves reads; reserve: only waits";
  return add_choice(app, name, into, kinds, help)->type_name("KIND");
}

void add_ttl(CLI::App& app, std::chrono::milliseconds& into) {
  add_duration(app, "--ttl", into, "Time to live; 0: for ever");
}

void add_follow(CLI::App& app, follow_arguments& into) {
  app.add_option("--count", into.count, "End after this many changes; 0: never");
  app.add_flag(
      "--resume",
      into.reopen,
      "Continue after an outage that ended the session, "
      "with a note that changes may have been missed");
}

CLI::App& add_noun(CLI::App& app, const std::string& name, const std::string& description) {
  CLI::App* noun = app.add_subcommand(name, description);
  noun->require_subcommand(1);
  return *noun;
}

CLI::App& add_question(
    CLI::App& noun, const std::string& name, const std::string& description, call_arguments& a) {
  CLI::App* verb = noun.add_subcommand(name, description);
  add_request_options(*verb, a);
  verb->add_option("--label", a.label, "Shown with this session; default: program@host:pid")
      ->type_name("TEXT")
      ->envname("ATOMIX_LABEL")
      ->check(must_be::bytes(label_bytes_max));
  return *verb;
}

CLI::App& add_verb(
    CLI::App& noun, const std::string& name, const std::string& description, call_arguments& a) {
  CLI::App& verb = add_question(noun, name, description, a);
  verb.add_option("NAME", a.name, "Name of the resource")->required()->check([](const auto& t) {
    return t.empty() ? std::string{"A name must not be empty."} : std::string{};
  });
  return verb;
}

}  // namespace atomix::tools
