// SPDX-License-Identifier: Apache-2.0
/// \file The settings of nodes that run an unmodified program. docs/use/guests.md explains them.
/// Internal: installed only because other headers need it.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace atomix::testing {

/// Patterns are extended regular expressions, as for `grep -E`. Each line of output is searched.
struct command_options {  // NOLINT(clang-analyzer-optin.performance.Padding): in order of topic
  /// The lines that give a node a tag, and that take it away.
  struct tag_patterns {
    std::string on;        ///< gives the tag
    std::string off = {};  ///< takes it away; empty: only the node's end does
  };

  /// What a node sees at some path in place of its root's files.
  struct mount {
    std::string bind = {};    ///< a file or directory of the host. Changes never reach the host
    std::string shared = {};  ///< the name of a directory that all nodes with that name share
    bool tmpfs = false;       ///< a directory that is empty at each start
    bool read_only = false;
  };
  /// A command that tells whether the node is ready. What is 0 comes from the image of a
  /// `container`, or else is Docker's default.
  struct health_check {
    std::string command = {};  ///< "none" turns that of the image off
    std::chrono::milliseconds interval{0};
    std::chrono::milliseconds timeout{0};
    std::chrono::milliseconds start_period{0};
    std::chrono::milliseconds start_interval{0};  ///< the interval in the start period
    std::size_t retries = 0;
  };

  std::string ready = {};  ///< faults and calls begin when all nodes have printed this
  std::string never = {};  ///< a line that fails the run
  std::map<std::string, tag_patterns> tags = {};  ///< by the name of the tag

  /// The workload whose calls the program gets on its standard input; empty: none.
  std::string calls = {};
  std::chrono::milliseconds timeout{3'000};  ///< for the answer to a call
  std::size_t rate = 20;                     ///< calls a second, for each node
  std::size_t keys = 3;                      ///< in use at a time
  std::string isolation = {};                ///< of transactions; empty: strict-serializable

  std::string folder = ".";            ///< the working directory, which guests can read
  std::vector<std::string> show = {};  ///< further paths of the host below /tmp or /data
  std::map<std::string, std::string> environment = {};  ///< further variables
  std::string data = {};     ///< a directory of the host whose files /data begins with
  std::string prepare = {};  ///< a command that fills /data, once for each node
  /// The date at which each run begins. By default that is 2020-01-01.
  std::optional<std::chrono::sys_days> date = {};
  /// A thread that computes so long without a system call makes the run unknown. At most a minute.
  std::chrono::milliseconds cpu_limit{10'000};
  /// False accepts an exit with an error and a timeout that no fault explains, and the crash of a
  /// mere client. No crash falls into the node's first start then, except in a search.
  bool strict = true;
  std::vector<int> exit_codes = {};  ///< with which the program may exit at any time; 1 to 255

  // Limits in simulated time, of at most an hour. Delays that the simulator adds do not count.
  std::chrono::milliseconds start_timeout{60'000};     ///< until the node is first ready
  std::chrono::milliseconds setup_timeout{60'000};     ///< for all attempts of `setup`
  std::chrono::milliseconds recovery_timeout{25'000};  ///< after the faults, and for each last call
  std::chrono::milliseconds action_timeout{10'000};    ///< then the action is killed
  std::chrono::milliseconds check_timeout{25'000};     ///< for `check`, or a role after the faults
  std::chrono::milliseconds stop_timeout{10'000};      ///< from SIGTERM to SIGKILL

  /// Commands by their names. The simulator runs each beside the program, at drawn moments.
  std::map<std::string, std::string> actions = {};
  std::string upgrade = {};  ///< a second command, which the nodes take one after another
  std::string setup = {};    ///< runs on the first node when all are ready, until it succeeds
  std::string check = {};    ///< runs on each node after the faults, and must exit with 0

  std::string root = {};       ///< a directory of the host that guests see as /
  std::string image = {};      ///< or a container image: an OCI layout, or a file of `docker save`
  std::string arguments = {};  ///< for the image's entry point, if the command is empty
  std::vector<std::string> volumes = {};  ///< further directories on the simulated disk
  std::vector<std::string> unset = {};    ///< variables of the image that the role does not get
  std::uint64_t image_limit = std::uint64_t{8} << 30U;  ///< the bytes that an image may unpack to

  // What containers expect: see docs/use/guest_images.md.
  /// The role runs as in Docker: with the user, stop signal, health check and test commands of its
  /// image, without the simulator's variables, and only as long as its first process.
  bool container = false;
  std::string user = {};  ///< "NAME", "NAME:GROUP", or numbers. Empty: 1000, who owns all files
  std::vector<std::string> groups = {};      ///< further groups of the `user`
  std::string directory = {};                ///< the working directory, as guests see it
  bool read_only = false;                    ///< guests cannot change the root
  std::map<std::string, mount> mounts = {};  ///< by the paths at which guests see them
  std::string hostname = {};                 ///< empty: the node's name
  std::vector<std::string> aliases = {};     ///< further names of the role's nodes
  std::vector<std::string> addresses = {};   ///< of its only node: one of IPv4, and one of IPv6
  /// The roles that its first start waits for, each with "started", "ready" or "completed".
  std::map<std::string, std::string> depends_on = {};
  health_check health = {};
  bool server = false;  ///< it must keep running, even before it listens and without a health check
  std::string restart = "always";  ///< after an exit: "always", "no", "on-failure", "on-failure:3"
  std::string stop_signal = {};    ///< empty: SIGTERM
  std::size_t open_files = 0;      ///< the limit of descriptors; 0: the default
  bool open_input = false;         ///< a read of the standard input waits, also without `calls`

  /// A directory of templates with test commands: see docs/use/assertions.md. "none" turns those of
  /// a `container` off.
  std::string test_commands = {};
  std::chrono::milliseconds test_timeout{60'000};  ///< for test commands while there are no faults
  /// Whether faults wait for that message of an SDK. By default they do if there are test commands.
  std::optional<bool> setup_complete = {};
  bool sync_after_setup = false;  ///< in seven runs of eight, the disk is synced before the faults
};

}  // namespace atomix::testing
