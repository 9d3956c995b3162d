// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/kernel/invented_volume.hpp"

#include "sim/guest/files/invented_device.hpp"
#include "sim/guest/kernel/invented_file.hpp"
#include "sim/guest/kernel/mount_list.hpp"
#include "sim/guest/sockets/interfaces.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_format.h>
#include <absl/strings/str_join.h>

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace atomix::guest {

namespace {

constexpr const char* directory_of_init = "/proc/1";

std::string text_of_hosts(const address_book& hosts) {
  std::string text;
  for (const auto& [ip, names] : hosts.lines())
    absl::StrAppend(&text, ip.text(), " ", absl::StrJoin(names, " "), "\n");
  return text;
}

invented_files files_of_system(const kernel_setup& setup) {
  constexpr auto text = invented_file::with_text;
  constexpr auto link_to = invented_file::link_to;
  constexpr word kilobytes = memory_of_node / 1024;
  const std::string processor =
      "vendor_id\t: AuthenticAMD\nmodel name\t: Simulated\ncpu MHz\t\t: 1000.000\nflags\t\t: fpu "
      "tsc sse sse2 sse4_2 aes\n\n";
  return {
      {"/etc/passwd", text(default_users)},
      {"/etc/group", text(default_groups)},
      {"/etc/hosts", text(text_of_hosts(setup.network->hosts()))},
      {"/etc/hostname", text(setup.host_name + "\n")},
      {"/etc/machine-id", text(absl::StrFormat("%032x\n", number_of_path(setup.host_name)))},
      {"/etc/nsswitch.conf", text("passwd: files\ngroup: files\nhosts: files dns\n")},
      {"/etc/resolv.conf", text("nameserver 127.0.0.11\noptions ndots:0\n")},
      {"/etc/mtab", link_to("/proc/self/mounts")},
      {"/etc/localtime", link_to("/usr/share/zoneinfo/UTC")},
      {"/dev/fd", link_to("/proc/self/fd")},
      {"/dev/stdin", link_to("/proc/self/fd/0")},
      {"/dev/stdout", link_to("/proc/self/fd/1")},
      {"/dev/stderr", link_to("/proc/self/fd/2")},
      {"/proc/cpuinfo",
       text(absl::StrCat("processor\t: 0\n", processor, "processor\t: 1\n", processor))},
      {"/proc/meminfo",
       text(
           absl::StrFormat(
               "MemTotal: %1$d kB\nMemFree: %1$d kB\nMemAvailable: %1$d kB\n", kilobytes))},
      {"/proc/mounts", link_to("self/mounts")},
      {"/proc/net/if_inet6", text(text_of_v6_addresses(setup.network->addresses()))},
      {"/proc/sys/net/core/somaxconn", text(absl::StrCat(SOMAXCONN, "\n"))},
      {"/proc/sys/vm/overcommit_memory", text("1\n")},
      {"/sys/devices/system/cpu/online", text("0-1\n")},
      {"/sys/devices/system/cpu/possible", text("0-1\n")}};
}

// Versions of Linux differ in which neighbouring mappings without a file they join. Here all are
// joined.
std::vector<region> shown_regions(const thread& of) {
  const address_space& memory = *of.owner->memory;
  std::vector<region> all;
  for (region each : of.real->regions()) {
    if (each.path.starts_with('/') && !each.path.starts_with("/memfd:")) {
      each.path = of.node.host->guest_path_of(each.path);
    } else if (each.path != "[stack]") {
      each.path = each.begin < memory.heap_end && each.end > memory.heap_begin ? "[heap]" : "";
    }
    region* const last = all.empty() ? nullptr : &all.back();
    if (last != nullptr && last->end == each.begin && last->file_id.empty() && each.file_id.empty()
        && last->rights == each.rights && last->path == each.path) {
      last->end = each.end;
    } else {
      all.push_back(std::move(each));
    }
  }
  return all;
}

std::string text_of_mappings(const thread& of) {
  std::string lines;
  for (const region& each : shown_regions(of)) {
    absl::StrAppendFormat(
        &lines,
        "%x-%x %s %08x 00:00 0 %s\n",
        each.begin,
        each.end,
        each.rights,
        each.offset,
        each.path);
  }
  return lines;
}

// All processes see the same mounts.
void add_mount_lists(node_state& node, const std::string& directory, invented_files& all) {
  for (const auto& [name, make] :
       {std::pair{"/mounts", &text_of_mounts}, {"/mountinfo", &text_of_mountinfo}}) {
    all[directory + name] =
        invented_file::made_by(directory + name, std::bind_front(make, std::ref(node)));
  }
}

class invented_volume final : public volume {
 public:
  explicit invented_volume(node_state& node) : node_(node), fixed_(files_of_system(node.setup)) {
    const auto random = [&node](word size) {
      return node.random_bytes(size);
    };
    add_device("/dev/null", [](word) { return std::string{}; });
    add_device("/dev/zero", [](word size) { return std::string(to_size(size), '\0'); });
    add_device("/dev/random", random);
    add_device("/dev/urandom", random);
    add_socket_lists(node, fixed_);
    add_statistics(node, fixed_);
    add_statistics_of_init(directory_of_init, fixed_);
    add_mount_lists(node, directory_of_init, fixed_);
    // Scripts in containers log to the output of process 1, which is their entry point there.
    for (const char* stream : {"/fd/1", "/fd/2"}) {
      if (!node.setup.is_container) break;
      fixed_[absl::StrCat(directory_of_init, stream)] =
          invented_file::link_to(absl::StrCat("/proc/", node.setup.last_id + 1, stream));
    }
    fixed_["/dev/ptmx"] = {
        S_IFCHR | 0666, {}, std::bind_front(terminal_end::open_master, std::ref(node.terminals))};
  }

  [[nodiscard]] const invented_files& fixed_files() const { return fixed_; }

  std::optional<file_status> status(const std::string& path) override {
    const invented_files all = files_near(path);
    const auto found = all.find(path);
    file_status told{S_IFDIR | 0555, device_of_invented_file(path), number_of_path(path)};
    if (is_within(path, directory_of_init)) told.owner = owned_by_root;
    if (found != all.end()) {
      told.mode = found->second.mode;
      told.size = std::ssize(found->second.text);
      return told;
    }
    const auto next = all.lower_bound(path + "/");
    if (next == all.end() || !is_within(next->first, path)) return std::nullopt;
    return told;
  }
  // Like `open_file::change`.
  void change(const std::string& path, const status_change& /*what*/) override {
    const mode_t mode = status(path).value_or(file_status{}).mode;
    require(S_ISCHR(mode) || S_ISFIFO(mode) || S_ISSOCK(mode), EROFS);
  }
  std::string link_target(const std::string& path) override {
    const invented_file file = files_near(path)[path];
    require(S_ISLNK(file.mode) || (file.open && !file.text.empty()), EINVAL);
    return file.text;
  }
  std::vector<std::string> list(const std::string& directory) override {
    std::vector<std::string> names;
    for (const auto& [path, file] : files_near(directory)) {
      const std::size_t begin = directory.size() + 1;
      if (is_within(path, directory))
        names.push_back(path.substr(begin, path.find('/', begin) - begin));
    }
    return names;
  }
  std::shared_ptr<open_file> open(const std::string& path, int flags) override {
    const invented_file file = files_near(path)[path];
    return file.open ? file.open(flags) : make_text_file(path, file.text);
  }

 private:
  void add_device(const std::string& path, const std::function<std::string(word)>& content) {
    fixed_[path] = {S_IFCHR | 0666, {}, [path, content](int flags) {
                      return make_device(path, flags, content);
                    }};
  }

  // Returns at least the file at `path`, or all that is inside it.
  [[nodiscard]] invented_files files_near(const std::string& path) const {
    invented_files all;
    for (auto each = fixed_.lower_bound(path);
         each != fixed_.end() && each->first.starts_with(path);
         ++each)
      all.insert(*each);
    if (is_within(path, "/dev")) add_terminals(all);
    if (!is_within(path, "/proc")) return all;
    if (node_.serving != nullptr)
      all["/proc/self"] = invented_file::link_to(std::to_string(node_.serving->owner->id));
    for (const std::shared_ptr<thread>& each : node_.threads) {
      const std::string directory = absl::StrCat("/proc/", each->owner->id);
      if (path == "/proc" || is_within(path, directory)) add_process(*each, directory, all);
    }
    return all;
  }

  void add_terminals(invented_files& all) const {
    for (const auto& [number, each] : node_.terminals) {
      const std::shared_ptr<terminal> shared = each.lock();
      if (shared == nullptr || !shared->has_master) continue;
      all[terminal_end::path_of_slave(number)] = {S_IFCHR | 0666, {}, [shared](int flags) {
                                                    return std::make_shared<terminal_end>(
                                                        shared, false, flags);
                                                  }};
    }
  }

  static std::string with_terminators(const std::vector<std::string>& texts) {
    std::string all;
    for (const std::string& each : texts)
      all.append(each).push_back('\0');
    return all;
  }

  static void add_process(const thread& one, const std::string& directory, invented_files& all) {
    const process& p = *one.owner;
    all[absl::StrCat(directory, "/task/", one.id, "/comm")] =
        invented_file::with_text(one.name + "\n");
    if (!all.try_emplace(directory + "/comm", invented_file::with_text(one.name + "\n")).second)
      return;
    all[directory + "/exe"] = invented_file::link_to(p.program);
    all[directory + "/cwd"] = invented_file::link_to(*p.directory);
    all[directory + "/cmdline"] = invented_file::with_text(with_terminators(p.arguments));
    all[directory + "/environ"] = invented_file::with_text(with_terminators(p.environment));
    all[directory + "/auxv"] = invented_file::with_text(p.memory ? p.memory->auxiliary_vector : "");
    add_statistics_of_process(one, directory, all);
    add_mount_lists(one.node, directory, all);
    all[directory + "/maps"] =
        invented_file::made_by(directory + "/maps", [&one] { return text_of_mappings(one); });
    for (const auto& [number, entry] : p.files.all()) {
      const std::shared_ptr<open_file>& file = entry.file;
      // The status of an open directory would come from this volume, if the directory is in it.
      const bool is_directory = dynamic_cast<const open_directory*>(file.get()) != nullptr;
      const mode_t mode = is_directory ? S_IFDIR : file->status().mode;
      const bool has_name = is_directory || (S_ISREG(mode) && file->status().links != 0);
      const auto open = [file](int flags) {
        const std::shared_ptr<open_file> again = file->reopen(flags);
        return again == nullptr ? file : again;
      };
      all[absl::StrCat(directory, "/fd/", number)] =
          has_name ? invented_file::link_to(file->path()) : invented_file{mode, file->path(), open};
    }
  }

  node_state& node_;
  invented_files fixed_;
};

}  // namespace

void mount_invented_files(node_state& node) {
  const auto all = std::make_shared<invented_volume>(node);
  for (const char* directory : {"/proc", "/sys", "/dev"})
    node.tree.mount(directory, all);
  for (const auto& [path, file] : all->fixed_files()) {
    const bool is_of_root = path == "/etc/passwd" || path == "/etc/group"
                                ? node.setup.has_users_of_root
                                : path == "/etc/localtime" && node.setup.is_container;
    if (is_within(path, "/etc") && !is_of_root) node.tree.mount(path, all);
  }
}

}  // namespace atomix::guest
