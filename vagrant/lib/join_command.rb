require 'shellwords'
require_relative 'host_check'

# Gives a worker a "kubeadm join" command with a new token that expires.
module JoinCommand
  WAIT_SECONDS = 3600
  NO_CONTROL_PLANE = HostCheck::Problem.new('m-k8s has no control plane', 'run "vagrant up --provision"')
  # kubeadm keeps this file until init or join has finished.
  FINISHED = 'test ! -e /etc/kubernetes/tmp/kubeadm-progress.json'.freeze

  # `worker` is a communicator, and the block returns one for the control plane node.
  def self.deliver(worker, pause: 5, &connect)
    return if worker.test("test -e /etc/kubernetes/kubelet.conf && #{FINISHED}", sudo: true)

    command = +''
    wait_for_control_plane(pause, &connect).sudo('kubeadm token create --ttl 1h --print-join-command') do |stream, text|
      command << text if stream == :stdout
    end
    worker.sudo("mkdir -p /etc/kubernetes && umask 077 && echo #{command.strip.shellescape} >/etc/kubernetes/join-command")
  end

  # libvirt creates all VMs at the same time.
  def self.wait_for_control_plane(pause)
    deadline = Time.now + WAIT_SECONDS
    control = yield
    until initialized?(control)
      raise HostCheck::Failure, [NO_CONTROL_PLANE] if Time.now > deadline

      sleep pause
    end
    control
  end

  def self.initialized?(control)
    control.test("test -e /etc/kubernetes/admin.conf && #{FINISHED}", sudo: true)
  rescue StandardError
    # The VM does not exist yet, or does not accept connections.
    false
  end
end

class JoinCommandProvisioner < Vagrant.plugin('2', :provisioner)
  def provision
    JoinCommand.deliver(machine.communicate) do
      machine.ui.info('Requesting a bootstrap token from m-k8s, which must be running')
      # A connection of its own, because another thread may be provisioning that VM.
      machine.communicate.class.new(machine.env.machine(:'m-k8s', machine.provider_name))
    end
  end
end

class JoinCommandPlugin < Vagrant.plugin('2')
  name 'coxswain join command'
  provisioner('coxswain_join_command') { JoinCommandProvisioner }
end
