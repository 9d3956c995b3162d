// SPDX-License-Identifier: Apache-2.0
// `atomix cert --cluster MEMBERS --client NAMES`
#include "net/address.hpp"
#include "net/tls/certificate.hpp"

#include <absl/strings/ascii.h>
#include <absl/strings/str_cat.h>
#include <absl/strings/strip.h>
#include <absl/strings/substitute.h>
#include <absl/time/time.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <map>
#include <memory>
#include <system_error>

#include "tools/cli/arguments.hpp"
#include "tools/cli/cluster/cert_authority.hpp"
#include "tools/cli/commands.hpp"

namespace atomix::tools::cert_command {
namespace {

constexpr int authority_days = 3'650;

struct arguments {
  std::vector<std::string> members;
  std::vector<std::string> clients;
  std::string directory = "certs";
  std::uint32_t days = 1'825;
  output_format output = output_format::table;

  [[nodiscard]] std::string path_of(const std::string& name, const char* suffix) const {
    return absl::StrCat(absl::StripSuffix(directory, "/"), "/", name, suffix);
  }
};

using hosts_by_name = std::map<std::string, std::vector<std::string>>;  // a client has none
using certificate_list = std::vector<std::pair<std::string, issued_certificate>>;

bool consists_of(absl::string_view text, absl::string_view signs) {
  const auto is_allowed = [signs](char c) {
    return absl::ascii_isalnum(static_cast<unsigned char>(c)) || signs.find(c) != signs.npos;
  };
  return !text.empty() && absl::ascii_isalnum(static_cast<unsigned char>(text.front()))
         && std::ranges::all_of(text, is_allowed);
}

// A name is both the common name of a certificate and the name of its files.
absl::Status check_holder(const std::string& name) {
  constexpr std::size_t bytes_max = 64;
  if (name == "ca") return absl::InvalidArgumentError("The name 'ca' is that of the CA's files.");
  if (name.size() <= bytes_max && consists_of(name, "-_.@")) return absl::OkStatus();
  return absl::InvalidArgumentError(
      absl::Substitute(
          "'$0' cannot be the name of a certificate. Use up to 64 letters, digits and the signs "
          "- _ . @, and begin with a letter or digit.",
          name));
}

absl::StatusOr<std::string> host_in(const std::string& address) {
  const auto parsed = net::parse_address(address);
  std::string host{absl::StripSuffix(parsed.ok() ? parsed->host : address, ".")};
  const bool is_unspecified = host == "0.0.0.0" || host == "::";
  if (!is_unspecified
      && (net::is_ip_address(host) || consists_of(absl::StripPrefix(host, "*."), "-_.")))
    return host;
  return absl::InvalidArgumentError(
      absl::Substitute(
          "--cluster: '$0' is no host name or IP address at which others reach a member.",
          address));
}

absl::StatusOr<hosts_by_name> holders_in(const arguments& a) {
  hosts_by_name all;
  for (const std::string& member : a.members) {
    const std::size_t equals = member.find('=');
    if (equals == std::string::npos) {
      return absl::InvalidArgumentError(
          absl::Substitute("--cluster: write NAME=HOST:PORT or NAME=HOST, not '$0'.", member));
    }
    const auto host = host_in(member.substr(equals + 1));
    if (!host.ok()) return host.status();
    all[member.substr(0, equals)].push_back(*host);
  }
  for (const std::string& client : a.clients) {
    if (all[client].empty()) continue;
    return absl::InvalidArgumentError(
        absl::Substitute("'$0' is both a member and a client. Give each its own name.", client));
  }
  for (const auto& [name, hosts] : all)
    if (auto s = check_holder(name); !s.ok()) return s;
  if (!all.empty()) return all;
  return absl::InvalidArgumentError(
      "Name the members with --cluster, or clients with --client. For example: atomix cert "
      "--cluster n1=host1:7001,n2=host2:7001,n3=host3:7001 --client root");
}

bool exists(const std::string& path) {
  struct stat found{};
  return ::lstat(path.c_str(), &found) == 0;
}

absl::Status cannot_create(const std::string& path) {
  const std::string why = std::generic_category().message(errno);
  return absl::UnavailableError(
      absl::Substitute("Cannot create $0: $1. No file was written. Check --dir.", path, why));
}

// Adds the path to `created` as soon as the file exists.
absl::Status write_new_file(
    const std::string& path, std::string_view text, std::vector<std::string>& created) {
  const int file = ::open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
  if (file < 0) return cannot_create(path);
  created.push_back(path);
  while (!text.empty()) {
    const ssize_t written = ::write(file, text.data(), text.size());
    if (written < 0) break;
    text.remove_prefix(static_cast<std::size_t>(written));
  }
  absl::Status done = text.empty() && ::fsync(file) == 0 ? absl::OkStatus() : cannot_create(path);
  ::close(file);
  return done;
}

// Writes all files or none, so that the command can be repeated after an error.
absl::Status write_all(const arguments& a, const certificate_list& all) {
  if (::mkdir(a.directory.c_str(), 0700) != 0 && errno != EEXIST) return cannot_create(a.directory);
  std::vector<std::string> created;
  for (const auto& [name, files] : all) {
    absl::Status written = write_new_file(a.path_of(name, ".key"), files.key, created);
    if (written.ok()) written = write_new_file(a.path_of(name, ".crt"), files.certificate, created);
    if (written.ok()) continue;
    for (const std::string& path : created)
      ::unlink(path.c_str());
    return written;
  }
  return absl::OkStatus();
}

absl::Status check_absent(const arguments& a, const hosts_by_name& holders) {
  for (const auto& [name, hosts] : holders) {
    for (const char* suffix : {".crt", ".key"}) {
      if (!exists(a.path_of(name, suffix))) continue;
      return absl::AlreadyExistsError(
          absl::Substitute(
              "$0 exists, so no file was written. Leave '$1' out, or, to renew its certificate, "
              "first move $1.crt and $1.key away.",
              a.path_of(name, suffix),
              name));
    }
  }
  return absl::OkStatus();
}

bool has_certificates(const std::string& directory) {
  std::error_code ignored;  // a directory that does not exist has none
  return std::ranges::any_of(
      std::filesystem::directory_iterator{directory, ignored},
      [](const auto& file) { return file.path().extension() == ".crt"; });
}

absl::StatusOr<certificate_list> issue_all(const arguments& a, const hosts_by_name& holders) {
  const std::string certificate = a.path_of("ca", ".crt");
  const std::string key = a.path_of("ca", ".key");
  const bool is_new = !exists(certificate) && !exists(key);
  // No cluster would trust a new CA that has signed only clients.
  if (is_new && a.members.empty()) {
    return absl::NotFoundError(
        absl::Substitute(
            "There is no CA in $0. Name the directory of ca.crt and ca.key with --dir. For a new "
            "cluster, add --cluster.",
            a.directory));
  }
  if (is_new && has_certificates(a.directory)) {
    return absl::FailedPreconditionError(
        absl::Substitute(
            "$0 has certificates, but not their CA. Put ca.crt and ca.key back. For a new cluster, "
            "name another directory with --dir.",
            a.directory));
  }
  const auto days = static_cast<int>(a.days);
  const auto authority = is_new ? cert_authority::create(std::max(authority_days, days))
                                : cert_authority::load(certificate, key);
  if (!authority.ok()) return authority.status();
  certificate_list all;
  if (is_new) {
    auto own = authority->own_files();
    if (!own.ok()) return own.status();
    all.emplace_back("ca", *std::move(own));
  }
  for (const auto& [name, hosts] : holders) {
    auto issued = authority->issue(name, hosts, days);
    if (!issued.ok()) return issued.status();
    all.emplace_back(name, *std::move(issued));
  }
  return all;
}

int run(const arguments& a) {
  const auto holders = holders_in(a);
  if (!holders.ok()) return refuse_usage(std::string{holders.status().message()});
  if (auto s = check_absent(a, *holders); !s.ok()) return fail(s);
  const auto all = issue_all(a, *holders);
  if (!all.ok()) return fail(all.status());
  if (auto s = write_all(a, *all); !s.ok()) return fail(s);
  std::vector<record> rows;
  for (const auto& [name, files] : *all) {
    std::string kind = "ca";
    if (holders->contains(name)) kind = holders->at(name).empty() ? "client" : "member";
    const absl::Time expiry = absl::FromUnixSeconds(files.expires_s);
    rows.push_back(
        {{"name", name},
         {"kind", kind},
         {"certificate", a.path_of(name, ".crt")},
         {"key", a.path_of(name, ".key")},
         {"expires", absl::FormatTime("%Y-%m-%d", expiry, absl::UTCTimeZone())}});
  }
  print_table(a.output, keys_of(rows.front()), rows);
  say("Give each its two files and ca.crt, for --tls-cert, --tls-key and --tls-ca. Keep ca.key "
      "secret.");
  return exit_ok;
}

}  // namespace

void add_to(CLI::App& app, int& exit_code) {
  const auto a = std::make_shared<arguments>();
  CLI::App* const verb = app.add_subcommand(
      "cert",
      "Make certificates and keys for members and clients, and at first their CA.\n"
      "Needs no cluster, and overwrites no file");
  verb->add_option(
          "--cluster",
          a->members,
          "Members as for atomix server: n1=HOST:PORT,n2=HOST:PORT,... Ports may be left out.\n"
          "Repeat a name for each further host name or IP address by which it is reached")
      ->delimiter(',')
      ->type_name("MEMBERS");
  verb->add_option("--client", a->clients, "Clients, by their names in access rules: root,billing")
      ->delimiter(',')
      ->type_name("NAMES");
  verb->add_option(
          "--dir",
          a->directory,
          "Where the files go, and where ca.crt and ca.key are if they exist")
      ->type_name("DIR")
      ->check(must_be::not_empty())
      ->capture_default_str();
  verb->add_option("--days", a->days, "Days until they expire. A new CA lasts at least ten years")
      ->check(must_be::number(1, 36'500))
      ->capture_default_str();
  add_output(*verb, a->output);
  verb->callback([a, &exit_code] { exit_code = check_output(run(*a)); });
}

}  // namespace atomix::tools::cert_command
